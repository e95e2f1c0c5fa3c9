import { deduplicateStopSignals, onStopSignals } from '@moult/aws/internal';

/**
 * Handles stop signals until disposed. The first Ctrl-C (or SIGTERM or SIGHUP) aborts the build, which then cleans up. A second one exits
 * immediately and leaves cleanup to the next build.
 */
export function onInterrupt(say: (text: string) => void): { readonly signal: AbortSignal } & Disposable {
  const { signal, heard } = interruptible(say);
  const listening = onStopSignals(heard);
  return { signal, [Symbol.dispose]: () => listening[Symbol.dispose]() };
}

/** The logic of {@link onInterrupt} without process signals: call `heard` for each signal. `now` returns milliseconds from any origin. */
export function interruptible(
  say: (text: string) => void,
  now?: () => number,
  leave: () => void = () => process.exit(130),
): { readonly signal: AbortSignal; readonly heard: () => void } {
  const controller = new AbortController();
  const onStopRequest = (): void => {
    if (controller.signal.aborted) {
      say('stopped without cleanup: the next build removes the leftover resources');
      say('reason: interrupted');
      say('reason: stopped-at-once');
      leave();
      return;
    }
    say('interrupted: cleaning up (press Ctrl-C again to leave that to the next build)');
    controller.abort(new Error('interrupted'));
  };
  return { signal: controller.signal, heard: deduplicateStopSignals(onStopRequest, now) };
}
