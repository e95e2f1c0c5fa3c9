import { type CheckResult, errorMessage, type RunningCheck } from '@moult/rolling-upgrade/internal';

/** Starts an asynchronous check for the engine to poll. `signal` aborts if the engine cancels it. A rejection pauses the run. */
export function polled(work: (signal: AbortSignal) => Promise<CheckResult>): RunningCheck {
  const cancelled = new AbortController();
  let result: CheckResult | null = null;
  work(cancelled.signal).then(
    (value) => (result = value),
    (error: unknown) => (result = { kind: 'pause', says: errorMessage(error) }),
  );
  return {
    result: () => result,
    cancel: () => {
      if (result === null) cancelled.abort();
    },
  };
}
