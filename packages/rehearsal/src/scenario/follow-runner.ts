import { setTimeout as sleep } from 'node:timers/promises';

/** How long a runner may take to reach the step of its kill, and afterwards to write its next journal entry (ms). */
export const stalledMs = 600_000;

/** Polling interval for the journal (ms). A step takes at least 100 ms. */
export const followMs = 50;

/** A child process. The promise resolves when it exits. */
interface RunningProcess extends Promise<unknown> {
  kill(signal: 'SIGKILL'): boolean;
}

/**
 * Follows a runner until it exits, and kills it if its journal stands still. A slow service may need any time for the whole run.
 * `readJournal` reads the new entries, and returns whether there were any.
 */
export async function followUntilExit(
  process: RunningProcess,
  readJournal: () => Promise<boolean>,
): Promise<void> {
  const over = abortOnExit(process);
  const limit = setTimeout(() => process.kill('SIGKILL'), stalledMs);
  try {
    while (!over.aborted) {
      if (await readJournal()) limit.refresh();
      await sleep(followMs);
    }
    await readJournal();
  } finally {
    clearTimeout(limit);
    // The runner must not outlive the scenario if reading the journal fails. This has no effect if it has exited.
    process.kill('SIGKILL');
  }
}

/** A signal that aborts when the process exits. */
export function abortOnExit(process: RunningProcess): AbortSignal {
  const over = new AbortController();
  void process.finally(() => over.abort(new Error('the runner has ended')));
  return over.signal;
}
