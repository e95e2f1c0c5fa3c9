/** The number of parallel reads: enough to read hundreds of objects in seconds, without provoking S3's SlowDown. */
export const readsAtOnce = 8;

/** Reads one small object for each item, several at a time. The results have the order of the items. */
export async function readInBatches<Item, Result>(
  items: readonly Item[],
  read: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let first = 0; first < items.length; first += readsAtOnce) {
    const some = items.slice(first, first + readsAtOnce);
    results.push(...(await Promise.all(some.map((item, index) => read(item, first + index)))));
  }
  return results;
}
