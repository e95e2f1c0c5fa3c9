import type { Check, QuorumSeen } from '@moult/report';
import { describeWaits } from '../host/waits.js';
import { type SpeedRules, tooBusy } from './speed.js';

/** A voter that hears of no leader stands for election after one second, and after two at most (ms): raft's randomised timeout. */
const electionMs = { least: 1_000, most: 2_000 };

/**
 * Where leadership can be handed over, the leader's turn costs one term, and nobody else's costs any. A further term is the host's where
 * at least half of the shortest time after which a voter stands was spent waiting right before it began. Pure.
 */
export function handoverCheck(quorum: QuorumSeen | null, rules: SpeedRules): readonly Check[] {
  if (quorum === null) return [];
  const { leaderChanges, termIncrements, reigns } = quorum;
  const name = 'leadership was handed over once, and no other term began';
  const evidence = `${count(leaderChanges, 'change')} of leader, ${count(termIncrements, 'term')}`;
  if (leaderChanges === 1 && termIncrements === 1) return [{ name, held: 'yes', evidence }];
  const begun = reigns.filter(({ term }, index) => index > 0 && term > (reigns[index - 1]?.term ?? term));
  const excused = begun
    .map(({ from }) => rules.waited({ from: from - electionMs.most, to: from }))
    .filter(({ ms }) => ms >= electionMs.least / 2);
  const further = Math.max(leaderChanges, termIncrements) - 1;
  const [first] = excused;
  if (rules.by === 'clock' || leaderChanges === 0 || first === undefined || excused.length < further)
    return [{ name, held: 'no', evidence }];
  const says = `${evidence}; right before one, ${describeWaits(first)}`;
  return [{ name, held: 'undecided', evidence: tooBusy('the terms', says) }];
}

function count(many: number, what: string): string {
  return `${many} ${what}${many === 1 ? '' : 's'}`;
}
