/** Data that is unavailable while a member is stopped, however long a run waits for it, such as an index without replicas. */
export interface Downtime {
  /** The name with which an operator accepts it. */
  readonly name: string;
  readonly because: string;
}

/** A message names at most this many items for each reason. */
const maxShown = 10;

/** Formats items by their reason: `logs, traces (it has no replica)`. Pure. */
export function describeDowntime(items: readonly Downtime[]): string {
  return [...Map.groupBy(items, ({ because }) => because)]
    .map(([because, group]) => {
      const names = group.slice(0, maxShown).map(({ name }) => name);
      const more = group.length > maxShown ? ` and ${String(group.length - maxShown)} more` : '';
      return `${names.join(', ')}${more} (${because})`;
    })
    .join('; ');
}
