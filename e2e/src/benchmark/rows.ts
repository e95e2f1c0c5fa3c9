import { secondsText } from '@moult/rolling-upgrade/internal';
/** The upgrade procedures that the benchmark compares. */
export const procedures = ['by-hand', 'swap', 'replace', 'replace-root-volume', 'terraform'] as const;

/**
 * An upgrade procedure: `by-hand` is the minimal baseline, `terraform` the Terraform-only procedure of 2016, and `replace-root-volume`
 * Moult's strategy for adopted clusters.
 */
export type ProcedureName = (typeof procedures)[number];

/** The measurement of one rolling upgrade of three nodes, in milliseconds. */
export interface Measurement {
  readonly procedure: ProcedureName;
  readonly latency: string;
  readonly wallMs: number;
  /** The whole upgrade, including the boots that `by-hand` prepares and excluding Moult's bake times. */
  readonly workMs: number;
  /** How long each node was not a voter. */
  readonly outMs: readonly number[];
  /** The longest time without an acknowledged write under steady traffic. */
  readonly writeGapMs: number;
}

/** A Markdown table of medians, with each procedure's ratio to `by-hand`. Pure. */
export function table(measurements: readonly Measurement[]): readonly string[] {
  const latencies = [...new Set(measurements.map(({ latency }) => latency))];
  return [
    '| profile | procedure | rolls | a node out of the voters (median) | longest | longest without a write | whole roll (median) | out, against by hand | with boots, without bakes (median) | that, against by hand |',
    '| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |',
    ...latencies.flatMap((latency) => {
      const of = (procedure: ProcedureName): readonly Measurement[] =>
        measurements.filter((one) => one.latency === latency && one.procedure === procedure);
      const floor = medianOut(of('by-hand'));
      const workFloor = medianWork(of('by-hand'));
      return procedures.flatMap((procedure) => {
        const some = of(procedure);
        if (some.length === 0) return [];
        const out = medianOut(some);
        const cells = [
          latency,
          procedure,
          String(some.length),
          secondsText(out),
          secondsText(longest(some)),
          secondsText(Math.max(...some.map(({ writeGapMs }) => writeGapMs))),
          secondsText(median(some.map(({ wallMs }) => wallMs))),
          formatRatio(out / floor),
          secondsText(medianWork(some)),
          formatRatio(medianWork(some) / workFloor),
        ];
        return [`| ${cells.join(' | ')} |`];
      });
    }),
  ];
}

const medianOut = (some: readonly Measurement[]): number => median(some.flatMap(({ outMs }) => outMs));

const medianWork = (some: readonly Measurement[]): number => median(some.map(({ workMs }) => workMs));

const formatRatio = (ratio: number): string => (Number.isNaN(ratio) ? '' : `${ratio.toFixed(1)} ×`);

const longest = (some: readonly Measurement[]): number => Math.max(...some.flatMap(({ outMs }) => outMs));

/** The median; NaN for no values. Pure. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((one, other) => one - other);
  const half = sorted.length / 2;
  const [low, high] = [sorted[Math.ceil(half) - 1] ?? NaN, sorted[Math.floor(half)] ?? NaN];
  return (low + high) / 2;
}
