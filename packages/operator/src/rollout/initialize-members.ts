import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, type RunEnd } from '@moult/rolling-upgrade/internal';

/** The time between two attempts (ms). */
const retryMs = 500;

/**
 * Runs a creation, and meanwhile repeats `initialize` until it succeeds. It fails until all members have started, so its last error is printed
 * only if the run halts.
 */
export async function withInitialization(
  { initialize, say }: { readonly initialize: () => Promise<void>; readonly say: (line: string) => void },
  work: () => Promise<RunEnd>,
): Promise<RunEnd> {
  const over = new AbortController();
  const attempts = repeat(initialize, over.signal);
  const end = await work().finally(async () => {
    over.abort();
    await attempts;
  });
  const problem = await attempts;
  if (problem !== null && end.kind === 'halted') say(`the cluster is not initialized: ${problem}`);
  return end;
}

/** Retries `attempt` until it succeeds or `over` aborts. Returns null after a success, or else the last error. */
async function repeat(attempt: () => Promise<void>, over: AbortSignal): Promise<string | null> {
  for (;;) {
    const problem = await attempt().then(() => null, errorMessage);
    if (problem === null) return null;
    await sleep(retryMs, undefined, { signal: over }).catch(() => undefined);
    if (over.aborted) return problem;
  }
}
