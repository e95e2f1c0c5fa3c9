/** The signals that request a stop: Ctrl-C, an init system, and a closed terminal. */
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Calls `heard` for every signal that asks this process to stop, until it is disposed of. */
export function onStopSignals(heard: () => void): Disposable {
  for (const signal of signals) process.on(signal, heard);
  return {
    [Symbol.dispose]: () => {
      for (const signal of signals) process.off(signal, heard);
    },
  };
}

/**
 * Signals within this many milliseconds count as one request. A single Ctrl-C may arrive twice, because the terminal signals the whole
 * process group and `npx` forwards its own signal.
 */
const duplicateSignalMs = 500;

/** Wraps a callback so that duplicate signals for one stop request call it only once. `now` is any millisecond clock. */
export function deduplicateStopSignals(
  onStopRequest: () => void,
  now: () => number = () => performance.now(),
): () => void {
  let lastSignalAt = -Infinity;
  return () => {
    const at = now();
    if (at - lastSignalAt < duplicateSignalMs) return;
    lastSignalAt = at;
    onStopRequest();
  };
}
