import { secondsText } from '@moult/rolling-upgrade/internal';
import type { Profile } from './profile-work.js';
import { median } from './rows.js';
import { consumers } from './time-shares.js';

/** One measurement of one variant, which is a checkout or a size. A part of a command has only its duration. */
export interface Timing extends Partial<Profile> {
  readonly work: string;
  readonly variant: string;
  readonly wallMs: number;
}

const shareNames = [...consumers, 'waiting'] as const;

/** A Markdown table of the medians. The ratio compares each variant's time with that of the first one. Pure. */
export function formatTimings(timings: readonly Timing[]): readonly string[] {
  const head = ['work', 'variant', 'time', 'ratio', ...shareNames, 'peak memory'];
  const variants = [...new Set(timings.map(({ variant }) => variant))];
  const rows = [...new Set(timings.map(({ work }) => work))].flatMap((work) => {
    const select = (variant: string | undefined): readonly Timing[] =>
      timings.filter((one) => one.work === work && one.variant === variant);
    const baselineMs = median(select(variants[0]).map(({ wallMs }) => wallMs));
    return variants.map((variant) => [work, variant, ...formatMedians(select(variant), baselineMs)]);
  });
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
}

function formatMedians(runs: readonly Timing[], baselineMs: number): readonly string[] {
  const formatCell = (
    read: (run: Timing) => number | undefined,
    format: (value: number) => string,
  ): string => {
    const values = runs.flatMap((run) => read(run) ?? []);
    return values.length === 0 ? '' : format(median(values));
  };
  return [
    formatCell(({ wallMs }) => wallMs, secondsText),
    formatCell(
      ({ wallMs }) => wallMs / baselineMs,
      (ratio) => ratio.toFixed(2),
    ),
    ...shareNames.map((name) => formatCell(({ shares }) => shares?.[name], secondsText)),
    formatCell(
      ({ peakBytes }) => peakBytes,
      (bytes) => `${(bytes / 2 ** 20).toFixed(0)} MiB`,
    ),
  ];
}
