import { secondsText } from '@moult/rolling-upgrade/internal';
import { median } from './rows.js';

/** A duration and that of its baseline, measured one after the other (ms). */
export interface Pair {
  readonly work: string;
  readonly ms: number;
  readonly baselineMs: number;
}

/** Formats the medians of each work as a Markdown table. The ratio is the median of the pairs' ratios, since the host's speed varies. Pure. */
export function formatPairs(pairs: readonly Pair[]): readonly string[] {
  const rows = [...new Set(pairs.map(({ work }) => work))].map((work) => {
    const some = pairs.filter((one) => one.work === work);
    const cells = [
      work,
      String(some.length),
      secondsText(median(some.map(({ ms }) => ms))),
      secondsText(median(some.map(({ baselineMs }) => baselineMs))),
      `${median(some.map(({ ms, baselineMs }) => ms / baselineMs)).toFixed(2)} ×`,
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return ['| work | pairs | measured | baseline | ratio |', '| --- | --- | --- | --- | --- |', ...rows];
}
