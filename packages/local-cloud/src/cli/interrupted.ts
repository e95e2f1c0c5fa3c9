/** A pending stop request: Ctrl-C, SIGTERM or a closed terminal. */
export interface Interrupt {
  readonly promise: Promise<void>;
  dispose(): void;
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Signals within this many milliseconds of the first count as one interrupt. The terminal signals the whole process group, and `npx` and Nx
 * forward the signal too. Treating that as a second interrupt would exit before cleanup.
 */
const duplicateSignalMs = 500;

/** Listens for the first interrupt. A second one calls `again`, so that the user can exit without waiting. */
export function interrupted(again: () => void): Interrupt {
  const { promise, heard } = interruptible(again, () => performance.now());
  for (const signal of signals) process.on(signal, heard);
  return {
    promise,
    dispose: () => {
      for (const signal of signals) process.off(signal, heard);
    },
  };
}

/** The logic of {@link interrupted} without process signals: call `heard` for each signal. `now` returns milliseconds from any origin. */
export function interruptible(
  again: () => void,
  now: () => number,
): { readonly promise: Promise<void>; readonly heard: () => void } {
  let firstHeard: number | undefined;
  let first: () => void = () => undefined;
  const promise = new Promise<void>((resolve) => (first = resolve));
  const heard = (): void => {
    if (firstHeard === undefined) {
      firstHeard = now();
      first();
    } else if (now() - firstHeard >= duplicateSignalMs) again();
  };
  return { promise, heard };
}
