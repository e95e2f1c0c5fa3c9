import type { CheckRunner } from './check-runner.js';
import type { RunEnd, RunEvent, StopSignal } from './events.js';
import type { Recorder } from './recorder.js';

interface Stopped {
  readonly checks: CheckRunner;
  readonly recorder: Recorder;
  readonly stop: StopSignal;
  /** Sleeps for one polling interval, and renews the lease. */
  readonly idle: () => Promise<unknown>;
}

/** Runs the notifications of a stop that needs an operator. They do not depend on the journal, whose failure may be the reason for the stop. */
export async function* notifyStop(
  end: RunEnd,
  { checks, recorder, stop, idle }: Stopped,
): AsyncGenerator<RunEvent, void> {
  if (end.kind !== 'halted' && end.kind !== 'paused' && end.kind !== 'blind') return;
  while (stop.wish() !== 'now') {
    const step = checks.afterStop(recorder.progress, end);
    if (step === 'clear') return;
    if (step === 'wait') {
      await idle().catch(() => null);
      continue;
    }
    const recorded = await recorder.record(step).catch(() => ({ kind: 'failed' }) as const);
    if (recorded.kind === 'recorded') yield recorded;
    else if (recorded.kind !== 'moved') checks.skip();
  }
}
