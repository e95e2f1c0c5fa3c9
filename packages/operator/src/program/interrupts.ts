import { oncePerWish, onStopSignals } from '@moult/aws';
import type { StopSignal } from '@moult/rolling-upgrade';

/** How a person stops a command: once for the next safe point, twice for now. */
export interface Interrupts extends Disposable {
  wish(): ReturnType<StopSignal['wish']>;
  /** Aborts with the first wish: for what may be left at any moment, such as a plan. */
  readonly first: AbortSignal;
  /** Aborts with the second wish. */
  readonly second: AbortSignal;
  /** Does work, during which the next safe point is this one: `when no node is out`. */
  until<Value>(safePoint: string, work: () => Promise<Value>): Promise<Value>;
}

/** Never asks to stop. */
export function neverInterrupted(): Interrupts {
  const { signal } = new AbortController();
  return {
    wish: () => 'none',
    first: signal,
    second: signal,
    until: (_, work) => work(),
    [Symbol.dispose]: () => undefined,
  };
}

/** Listens to what asks to stop until it is disposed, and says what each time means. */
export function onSignals(say: (line: string) => void): Interrupts {
  const interrupts = interruptible(say);
  const listening = onStopSignals(interrupts.heard);
  return { ...interrupts, [Symbol.dispose]: () => listening[Symbol.dispose]() };
}

/** The same without a process: `heard` is called for every signal. `now` is in milliseconds, from wherever. */
export function interruptible(
  say: (line: string) => void,
  now?: () => number,
): Omit<Interrupts, typeof Symbol.dispose> & { readonly heard: () => void } {
  const first = new AbortController();
  const second = new AbortController();
  const points: string[] = [];
  const point = (): string => points.at(-1) ?? 'at the next safe point';
  const wished = (): void => {
    if (second.signal.aborted) {
      say('stopping already: what is under way ends, and nothing else begins.');
    } else if (first.signal.aborted) {
      say('stopping now: what is under way ends. To resume, run the same command again.');
      second.abort(new DOMException('stopped at once', 'AbortError'));
    } else {
      say(`stopping ${point()}; press Ctrl-C again to stop now.`);
      first.abort(new DOMException('stopped at a safe point', 'AbortError'));
    }
  };
  return {
    heard: oncePerWish(wished, now),
    wish: () => (second.signal.aborted ? 'now' : first.signal.aborted ? 'safe-point' : 'none'),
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
