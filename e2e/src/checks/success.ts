import { isAcknowledgedWrite, type Operation } from '@moult/history-checker';
import type { Check, Stretch } from '@moult/report';
import { defaultTraffic } from '../traffic/slots.js';
import type { TrafficRecord } from '../traffic/traffic.js';
import { type SpeedRules, tooBusy } from './speed.js';

/**
 * Of the writes to members that nobody was replacing, this part must have been answered. They too wait for an election; a cluster
 * that serves four of five through all of that was never down for long. The longest gap is judged on its own.
 */
const leastAnswered = 0.8;

const name = `at least ${leastAnswered * 100} % of the writes to members in place were answered`;

/**
 * Judges the part of the writes that was answered; a compare-and-set that was told "no" was answered. One without an answer is the
 * host's where at least half of the time that it was given was spent waiting. Empty where none was due, which is no pass ({@link clientsActiveCheck}). Pure.
 */
export function successCheck(
  { operations, groups, withheld }: TrafficRecord,
  rules: SpeedRules,
): readonly Check[] {
  const writes = operations.filter(
    ({ kind, client }) => kind !== 'read' && groups.get(client) === 'in-place',
  );
  const neverSent = withheld.filter(({ kind, group }) => kind !== 'read' && group === 'in-place');
  const wanted = writes.length + neverSent.length;
  if (wanted === 0) return [];
  const answered = writes.filter(({ outcome }) => outcome === 'ok').length;
  const acknowledged = writes.filter(isAcknowledgedWrite).length;
  const evidence = `${percent(answered / wanted)}: ${answered} of ${wanted} (${acknowledged} acknowledged, ${answered - acknowledged} refused compare-and-sets)`;
  if (answered / wanted >= leastAnswered) return [{ name, held: 'yes', evidence }];
  if (rules.by === 'clock') return [{ name, held: 'no', evidence }];
  const given = [
    ...writes.filter(({ outcome }) => outcome !== 'ok').map(timeGiven),
    // It was withheld because those before it were still unanswered.
    ...neverSent.map(({ at }) => ({ from: at - defaultTraffic.deadlineMs, to: at })),
  ];
  const excused = given.filter((one) => rules.waited(one).ms >= (one.to - one.from) / 2).length;
  const rest = `${evidence}; ${excused} without an answer mostly waited for this host`;
  return answered / (wanted - excused) >= leastAnswered
    ? [{ name, held: 'undecided', evidence: tooBusy('the answers', rest) }]
    : [{ name, held: 'no', evidence: rest }];
}

/** One that was refused at once waited for nobody, and a stretch without a length excuses nothing. */
function timeGiven({ start, end }: Operation): Stretch {
  return { from: start, to: Math.max(end ?? 0, start + 1) };
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
