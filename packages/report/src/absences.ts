import type { Stretch } from './model/instants.js';
import type { ObservedQuorum } from './model/quorum.js';
import type { Timeline } from './model/timeline.js';
import { duration } from './words.js';

/** The steps that stop a member. Those of a data conversion belong to the cluster, and may stop any. */
const stoppingSteps = ['take-down', 'remove-member', 'convert-data', 'copy-data', 'restore-data'];

/** An absence is dated from the member's last answer, so it may begin up to one poll's timeout (ms), or two slow polls, before the step that caused it. */
const pollTimeoutMs = 1_000;

/** The absences of members during a run, by cause. */
export interface Absences {
  /** The most members that the run had down at once. */
  readonly takenDown: number;
  /** The members that were late or unavailable without being stopped by the run, each with its total time: `kv-2 for 1.2 s`. */
  readonly late: readonly string[];
}

/** Separates the absences that a run's steps caused from the others. The verdict does not depend on this. Pure. */
export function splitAbsences({ nodes, everyMs }: ObservedQuorum, { lanes }: Timeline): Absences {
  const stopped: Stretch[] = [];
  const late: string[] = [];
  for (const { node, out } of nodes) {
    const stops = lanes.filter((lane) => (lane.node ?? node) === node).flatMap(listStops);
    let lateMs = 0;
    for (const { from, to } of out) {
      const stop = stops.find((span) => span.from < to && from <= span.to);
      if (stop !== undefined) stopped.push({ from: Math.max(from, stop.from), to });
      if (stop === undefined) lateMs += to - from;
      else if (stop.from - from > Math.max(pollTimeoutMs, 2 * everyMs)) lateMs += stop.from - from;
    }
    if (lateMs > 0) late.push(`${node} for ${duration(lateMs)}`);
  }
  const counts = stopped.map(({ from }) => stopped.filter((one) => one.from <= from && from < one.to).length);
  return { takenDown: Math.max(0, ...counts), late };
}

/** Each stop lasts until the member's next start, because a sampler that has stalled dates the absence after the step that caused it. */
function listStops({ spans }: Timeline['lanes'][number]): readonly Stretch[] {
  return spans
    .filter(({ step }) => stoppingSteps.includes(step))
    .map(({ from, to }) => ({
      from,
      to: spans.find((next) => next.step === 'start-service' && next.from >= to)?.from ?? to,
    }));
}
