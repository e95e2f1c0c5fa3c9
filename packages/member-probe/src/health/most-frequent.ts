/** The most frequent value, or the first of several equally frequent ones. Null for an empty list. */
export function mostFrequent<T>(values: readonly T[], key: (value: T) => string): T | null {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(key(value), (counts.get(key(value)) ?? 0) + 1);
  let best: T | null = null;
  let most = 0;
  for (const value of values) {
    const times = counts.get(key(value)) ?? 0;
    if (times > most) [best, most] = [value, times];
  }
  return best;
}
