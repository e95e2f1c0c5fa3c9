import type { Stretch } from '@moult/report/internal';

/** The labels for waits that belong to no node: those of the clients' process, the upgrade engine, the disk and the whole host. */
export const parties = {
  clients: 'the clients',
  engine: 'the engine',
  disk: 'the disk',
  host: 'the whole host',
} as const;

/** A measured wait: the node or process `who` waited for `ms` at some unknown point within this time span. */
export interface Wait extends Stretch {
  readonly who: string;
  readonly ms: number;
}

/** The host's load while the clients ran. */
export interface HostLoad {
  /** The nodes and processes whose waits could be measured. */
  readonly measured: readonly string[];
  readonly waits: readonly Wait[];
  /**
   * The share of time (0 to 1) in which some task on this host waited for a CPU; null if the kernel does not report it. It is informational
   * only, because unrelated work raises it too.
   */
  readonly pressure: number | null;
}

/** The host load to report if nothing could be measured. With it, no write pause is blamed on the host. */
export const nothingMeasured: HostLoad = { measured: [], waits: [], pressure: null };

/** The total wait within a time span, and each party's share. */
export interface WaitSummary {
  readonly ms: number;
  /** The wait of each node or process, longest first. */
  readonly by: readonly { readonly who: string; readonly ms: number }[];
}

/**
 * How much of a time span was spent waiting for the host. Of concurrent waits only the longest counts, because a sum would excuse the same
 * moment twice. A wait that overlaps the span's edge counts proportionally. Pure.
 */
export function waitsIn(waits: readonly Wait[], stretch: Stretch): WaitSummary {
  const inside = waits.filter(({ from, to }) => from < stretch.to && stretch.from < to);
  const by = [...new Set(inside.map(({ who }) => who))].map((who) => {
    return {
      who,
      ms: sumLongestWaits(
        inside.filter((one) => one.who === who),
        stretch,
      ),
    };
  });
  return { ms: sumLongestWaits(inside, stretch), by: by.sort((a, b) => b.ms - a.ms) };
}

/**
 * Sums the waits within a time span, counting only the largest where they overlap. Even one process's waits may overlap, because the kernel
 * counts a long wait only when it ends.
 */
function sumLongestWaits(waits: readonly Wait[], stretch: Stretch): number {
  const inside = waits.flatMap((wait) => {
    const [from, to] = [Math.max(wait.from, stretch.from), Math.min(wait.to, stretch.to)];
    // The share of its time span that was spent waiting. It is capped at 1, because a wait cannot exceed the elapsed time.
    const share = Math.min(1, wait.ms / (wait.to - wait.from));
    return to > from && share > 0 ? [{ from, to, share }] : [];
  });
  const edges = [...new Set(inside.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const most = new Map(edges.map((edge) => [edge, 0]));
  for (const { from, to, share } of inside) {
    for (let at = findLowerBound(edges, from); (edges[at] ?? to) < to; at += 1) {
      const edge = edges[at] ?? to;
      most.set(edge, Math.max(most.get(edge) ?? 0, share));
    }
  }
  return edges.reduce(
    (sum, edge, index) => sum + (most.get(edge) ?? 0) * ((edges[index + 1] ?? edge) - edge),
    0,
  );
}

/** Binary search: returns the index of the first number in `sorted` that is at least `value`. */
function findLowerBound(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? Infinity) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Describes a wait: `1.90 s of it waiting for this host (consul-2 1.20 s, the clients 0.40 s)`. Pure. */
export function describeWaits({ ms, by }: WaitSummary): string {
  const who = by.slice(0, 2).map((one) => `${one.who} ${seconds(one.ms)}`);
  return who.length === 0
    ? 'no process was delayed by load on this host'
    : `${seconds(ms)} of it caused by load on this host (${who.join(', ')})`;
}

/** Formats milliseconds as seconds: `0.35 s`. */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(ms < 10_000 ? 2 : 1)} s`;
}
