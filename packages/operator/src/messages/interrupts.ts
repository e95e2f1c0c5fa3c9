import { deduplicateStopSignals } from '@moult/aws/internal';
import type { StopSignal } from '@moult/rolling-upgrade/internal';

/** The operator's stop requests: the first stops at the next safe point, the second immediately. */
export interface Interrupts extends Disposable {
  readStopRequest(): ReturnType<StopSignal['wish']>;
  /** Aborts on the first request. For work that is safe to stop at any time, such as planning. */
  readonly first: AbortSignal;
  /** Aborts on the second request. */
  readonly second: AbortSignal;
  /** Runs `work`. If the user interrupts meanwhile, the message names `safePoint` as the moment of stopping, such as `when no node is out`. */
  until<Value>(safePoint: string, work: () => Promise<Value>): Promise<Value>;
}

/** Interrupts that never request a stop. */
export function neverInterrupted(): Interrupts {
  const { signal } = new AbortController();
  return {
    readStopRequest: () => 'none',
    first: signal,
    second: signal,
    until: (_, work) => work(),
    [Symbol.dispose]: () => undefined,
  };
}

/** Interrupts that stop at the next safe point once `signal` aborts. They install no signal handler. */
export function onAbort(signal: AbortSignal): Interrupts {
  const first = new AbortController();
  const stop = (): void => first.abort(new DOMException('stopped at a safe point', 'AbortError'));
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop);
  return {
    ...neverInterrupted(),
    readStopRequest: () => (first.signal.aborted ? 'safe-point' : 'none'),
    first: first.signal,
    [Symbol.dispose]: () => signal.removeEventListener('abort', stop),
  };
}

/** Interrupts without signal handlers: call `heard` for every signal. `now` returns milliseconds from any origin. */
export function createInterrupts(
  say: (line: string) => void,
  now?: () => number,
): Omit<Interrupts, typeof Symbol.dispose> & { readonly heard: () => void } {
  const first = new AbortController();
  const second = new AbortController();
  const points: string[] = [];
  const point = (): string => points.at(-1) ?? 'at the next safe point';
  const onStopRequest = (): void => {
    if (second.signal.aborted) {
      say('already stopping: calls in progress finish, and no new ones start.');
    } else if (first.signal.aborted) {
      say('stopping now: only calls in progress finish. To resume, run the same command again.');
      second.abort(new DOMException('stopped immediately', 'AbortError'));
    } else {
      say(`stopping ${point()}; press Ctrl-C again to stop now.`);
      first.abort(new DOMException('stopped at a safe point', 'AbortError'));
    }
  };
  return {
    heard: deduplicateStopSignals(onStopRequest, now),
    readStopRequest: () => (second.signal.aborted ? 'now' : first.signal.aborted ? 'safe-point' : 'none'),
    first: first.signal,
    second: second.signal,
    until: async (safePoint, work) => {
      points.push(safePoint);
      try {
        return await work();
      } finally {
        points.splice(points.lastIndexOf(safePoint), 1);
      }
    },
  };
}
