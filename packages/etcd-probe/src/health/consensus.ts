import { answersOf, consensusAmong } from '@moult/member-probe';
import { type Consensus as CommonConsensus, mostFrequent } from '@moult/member-probe/internal';
import type { ClusterObservation } from '../gather/observation.js';
import { leaderName, ownName, voterNames } from './names.js';

/** The majority view of the members that responded. */
export interface Consensus extends CommonConsensus {
  readonly clusterId: string | null;
}

/** Computes the majority view. */
export function consensusOf(seen: ClusterObservation): Consensus {
  const facts = answersOf(seen);
  const clusterIds = facts.map(({ status }) => status.clusterId);
  const views = facts.map((one) => ({
    name: ownName(one),
    leader: leaderName(one),
    voters: voterNames(one),
    term: one.status.term,
    index: one.status.appliedIndex,
  }));
  return { ...consensusAmong(views), clusterId: mostFrequent(clusterIds, (id) => id) };
}
