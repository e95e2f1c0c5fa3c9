import pTimeout from 'p-timeout';

/** The options of {@link withTimeout}. */
export interface Timeout<Value> {
  /** The timeout in milliseconds. */
  readonly limitMs: number;
  /** Returns the error message; called when the time is up. */
  readonly because: () => string;
  /** Receives a result that arrives too late, for example to close a connection. */
  readonly late?: (value: Value) => void;
}

/** Awaits a promise, and rejects if it takes too long. The underlying work is not cancelled. */
export async function withTimeout<Value>(
  work: Promise<Value>,
  { limitMs, because, late }: Timeout<Value>,
): Promise<Value> {
  const fallback = (): never => {
    if (late !== undefined) work.then(late, () => undefined);
    throw new Error(because());
  };
  return pTimeout(work, { milliseconds: Math.max(limitMs, 1), fallback });
}
