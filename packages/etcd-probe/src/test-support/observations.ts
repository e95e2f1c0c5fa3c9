import type { ClusterObservation, MemberFacts } from '../gather/observation.js';

const members = [1, 2, 3].map((number) => ({
  id: String(number),
  name: `etcd-${String(number)}`,
  learner: false,
  peerUrls: [`https://10.0.0.${String(number)}:2380`],
}));

/** The facts of a member of a healthy cluster that `etcd-1` leads. */
function facts(number: number): MemberFacts {
  return {
    kind: 'answered',
    status: {
      clusterId: '9',
      memberId: String(number),
      version: '3.5.16',
      leaderId: '1',
      term: 4,
      raftIndex: 100,
      appliedIndex: 100,
      revision: 50,
      learner: false,
      errors: [],
      dbBytes: 4096,
    },
    members,
    health: { kind: 'well' },
    live: 'live',
    hash: { kind: 'read', revision: 50, compactRevision: -1, hash: 7 },
  };
}

/** An observation of three healthy members. `change` modifies a member's facts, or returns null to make it unreachable. */
export function buildObservation(
  change: (facts: MemberFacts, name: string) => MemberFacts | null = (same) => same,
): ClusterObservation {
  return {
    at: 1_000,
    members: members.map(({ name }, index) => {
      const answer = change(facts(index + 1), name);
      return {
        label: name,
        at: 1_000,
        answer: answer ?? { kind: 'silent', because: 'no answer within 2000 ms' },
      };
    }),
  };
}
