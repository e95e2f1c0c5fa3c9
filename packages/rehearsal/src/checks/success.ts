import { isAcknowledgedWrite, type Operation } from '@moult/history-checker/internal';
import { defaultTraffic, type TrafficRecord } from '@moult/operator/internal/traffic';
import type { Check, Stretch } from '@moult/report/internal';
import { type SpeedRules, describeBusyHost } from './speed.js';

/**
 * The minimum share of answered writes to members that are not being replaced. It is below 1 because they also wait for elections. The
 * longest write pause is checked separately.
 */
const minAnsweredShare = 0.8;

const name = `at least ${minAnsweredShare * 100} % of the writes to in-service members were answered`;

/**
 * Checks the share of answered writes; a refused compare-and-set counts as answered. An unanswered write is blamed on an overloaded host if
 * CPU and disk waits covered at least half of its time. Empty if no write was due, which {@link clientsActiveCheck} reports. Pure.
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
  if (answered / wanted >= minAnsweredShare) return [{ name, held: 'yes', evidence }];
  if (rules.by === 'clock') return [{ name, held: 'no', evidence }];
  const given = [
    ...writes.filter(({ outcome }) => outcome !== 'ok').map(timeGiven),
    // Also count the writes that were never sent because too many earlier ones were pending. Each gets the span of one deadline.
    ...neverSent.map(({ at }) => ({ from: at - defaultTraffic.deadlineMs, to: at })),
  ];
  const excused = given.filter((one) => rules.waited(one).ms >= (one.to - one.from) / 2).length;
  const rest = `${evidence}; ${excused} unanswered writes were delayed mainly by load on this host`;
  return answered / (wanted - excused) >= minAnsweredShare
    ? [{ name, held: 'undecided', evidence: describeBusyHost('the share of answered writes', rest) }]
    : [{ name, held: 'no', evidence: rest }];
}

/** Returns a write's time span, at least 1 ms long, so that a write that was refused at once is never blamed on the host. */
function timeGiven({ start, end }: Operation): Stretch {
  return { from: start, to: Math.max(end ?? 0, start + 1) };
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
