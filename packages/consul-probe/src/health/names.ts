import { answersOf } from '@moult/member-probe';
import type { RaftServer } from '../client/raft.js';
import type { ObservedMembers, MemberFacts } from '../gather/observation.js';

/** Node names by Raft ID. */
export type Names = ReadonlyMap<string, string>;

/** Collects the node name of every Raft ID from all reports. A member that has just started may not know its peers' names yet. */
export function namesOf(seen: ObservedMembers): Names {
  const names = new Map<string, string>();
  const facts = answersOf(seen);
  for (const { peers } of facts) for (const { id, node } of peers) if (node !== null) names.set(id, node);
  for (const { self } of facts) names.set(self.nodeId, self.node);
  return names;
}

/** A peer's node name, or its Raft ID if the name is unknown. */
export function nameOf(names: Names, { id }: RaftServer): string {
  return names.get(id) ?? id;
}

/** The leader's name as one member knows it. */
export function leaderName(facts: MemberFacts, names: Names): string | null {
  if (facts.leader === null) return null;
  const peer = facts.peers.find(({ address }) => address === facts.leader);
  return peer === undefined ? facts.leader : nameOf(names, peer);
}

/** Names of the voters on one member's list, sorted, one entry per raft peer. */
export function voterNames(facts: MemberFacts, names: Names): readonly string[] {
  return facts.peers
    .filter(({ voter }) => voter)
    .map((peer) => nameOf(names, peer))
    .sort();
}

/** The peers without a vote on one member's list, sorted: each by its name, or else by its address. */
export function nonVoterNames(facts: MemberFacts, names: Names): readonly string[] {
  return facts.peers
    .filter(({ voter }) => !voter)
    .map(({ id, address }) => names.get(id) ?? address)
    .sort();
}
