import type { Check, ObservedQuorum } from '@moult/report/internal';
import { describeWaits } from '../host/waits.js';
import { type SpeedRules, describeBusyHost } from './speed.js';

/** Raft's randomized election timeout (ms): a voter that hears from no leader starts an election after one to two seconds. */
const electionMs = { least: 1_000, most: 2_000 };

/**
 * Checks that an upgrade with leadership transfer advanced the Raft term exactly once. An extra election is blamed on an overloaded host
 * if, just before it, processes waited for CPU or disk for at least half of the minimum election timeout. Pure.
 */
export function handoverCheck(quorum: ObservedQuorum | null, rules: SpeedRules): readonly Check[] {
  if (quorum === null) return [];
  const { leaderChanges, termIncrements, reigns } = quorum;
  const name = 'leadership was transferred once, with no other election';
  const evidence = `${formatCount(leaderChanges, 'change')} of leader, ${formatCount(termIncrements, 'term')}`;
  if (leaderChanges === 1 && termIncrements === 1) return [{ name, held: 'yes', evidence }];
  const begun = reigns.filter(({ term }, index) => index > 0 && term > (reigns[index - 1]?.term ?? term));
  const excused = begun
    .map(({ from }) => rules.waited({ from: from - electionMs.most, to: from }))
    .filter(({ ms }) => ms >= electionMs.least / 2);
  const further = Math.max(leaderChanges, termIncrements) - 1;
  const [first] = excused;
  if (rules.by === 'clock' || leaderChanges === 0 || first === undefined || excused.length < further)
    return [{ name, held: 'no', evidence }];
  const says = `${evidence}; just before one election, ${describeWaits(first)}`;
  return [{ name, held: 'undecided', evidence: describeBusyHost('the elections', says) }];
}

function formatCount(many: number, what: string): string {
  return `${many} ${what}${many === 1 ? '' : 's'}`;
}
