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
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      if (late !== undefined) work.then(late, () => undefined);
      reject(new Error(because()));
    }, limitMs);
  });
  try {
    return await Promise.race([work, over]);
  } finally {
    clearTimeout(timer);
  }
}
