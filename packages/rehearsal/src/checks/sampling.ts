import type { Check } from '@moult/report/internal';
import { type Entry, secondsText } from '@moult/rolling-upgrade/internal';
import { defaultSampling, type QuorumSample } from '../traffic/sampler.js';

const asked = 'every member was sampled throughout the run';

/** The share of scheduled health polls that may be missed because the polling process stalled. Above it, the check reports "undecided". */
const maxMissingShare = 0.05;

/** The inputs of the check that members were polled often enough during a rehearsal. */
export interface SamplingParts {
  readonly nodes: readonly string[];
  readonly samples: readonly QuorumSample[];
  readonly entries: readonly Pick<Entry, 'at'>[];
  /**
   * The longest allowed write pause (ms). A shorter gap between health polls is tolerated, because the client traffic would reveal any harm
   * during it.
   */
  readonly maxGapMs: number;
  /** The interval between samples (ms), if it is not the default. */
  readonly everyMs?: number | undefined;
}

/** Checks that members were sampled often enough for no outage to go unnoticed. A lost or skipped sample is not evidence. Pure. */
export function samplingCheck(parts: SamplingParts): Check {
  const { nodes, samples, entries, everyMs = defaultSampling.everyMs } = parts;
  // The sampler's own interval is no gap.
  const maxGapMs = Math.max(parts.maxGapMs, 2 * everyMs);
  const [first, last] = [entries[0]?.at, entries.at(-1)?.at];
  if (first === undefined || last === undefined)
    return { name: asked, held: 'undecided', evidence: 'no run was started' };
  const due = Math.floor((last - first) / everyMs);
  const seen = nodes.map((node) => {
    const own = samples.filter((one) => one.node === node && one.asked >= first && one.asked <= last);
    const heard = own.filter(({ answer }) => answer.kind !== 'not-sampled').map((one) => one.asked);
    return { node, heard: heard.length, longestMs: longestInterval([first, ...heard, last]) };
  });
  const bad = seen.filter((one) => one.heard < (1 - maxMissingShare) * due || one.longestMs > maxGapMs);
  const says = ({ node, heard, longestMs }: (typeof seen)[number]): string =>
    `${node}: ${heard} of ${due.toFixed(0)} scheduled samples, longest gap ${secondsText(longestMs)}`;
  return {
    name: asked,
    held: bad.length === 0 && due > 0 ? 'yes' : 'undecided',
    evidence: (bad.length === 0 ? seen : bad).map(says).join('; ') || 'no member was sampled',
  };
}

/** The longest interval between consecutive timestamps (ms). They are sorted, except possibly the first and last. */
function longestInterval(instants: readonly number[]): number {
  return instants.reduce(
    (most, at, index) => (index === 0 ? most : Math.max(most, at - (instants[index - 1] ?? at))),
    0,
  );
}
