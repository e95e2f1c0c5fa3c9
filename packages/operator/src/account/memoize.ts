/** Caches the result of the first call. A failure reaches the waiting callers but is not cached, so a brief outage does not last for the whole run. */
export function memoize<Value>(ask: () => Promise<Value>): () => Promise<Value> {
  let kept: Promise<Value> | undefined;
  return () => {
    if (kept !== undefined) return kept;
    const asked = ask();
    kept = asked;
    asked.catch(() => {
      kept = undefined;
    });
    return asked;
  };
}
