import { answersOf, consensusAmong } from '@moult/member-probe';
import type { Consensus } from '@moult/member-probe/internal';
import type { ObservedMembers } from '../gather/observation.js';
import { leaderName, type Names, voterNames } from './names.js';

/** Computes the leader, term and voters that most members agree on. */
export function consensusOf(seen: ObservedMembers, names: Names): Consensus {
  return consensusAmong(
    answersOf(seen).map((one) => ({
      name: one.self.node,
      leader: leaderName(one, names),
      voters: voterNames(one, names),
      term: one.self.raft?.term ?? null,
      index: one.self.raft?.appliedIndex ?? 0,
    })),
  );
}
