import type { ClusterObservation, MemberFacts } from '../gather/observation.js';

const names = ['pg-1', 'pg-2', 'pg-3'] as const;

/** The facts of a member of a healthy cluster. `pg-1` is the primary, and both standbys are synchronous. */
export function factsOf(name: string): MemberFacts {
  const isLeader = name === 'pg-1';
  return {
    kind: 'answered',
    database: {
      system: '7',
      version: '15.18',
      recovering: !isLeader,
      timeline: 2,
      history: { kind: 'read', digest: 'a' },
      position: 100_000_000,
      receiver: isLeader
        ? null
        : {
            status: 'streaming',
            timeline: 2,
            sender: '10.0.0.1:5432',
            received: 100_000_000,
            silentMs: 20,
          },
      standbys: isLeader
        ? ['pg-2', 'pg-3'].map((standby) => ({ name: standby, state: 'streaming', sync: 'sync' }))
        : [],
      slots: isLeader ? ['pg_2', 'pg_3'].map((slot) => ({ name: slot, wal: 'reserved' })) : [],
      collations: [],
      checksums: 'on',
      damagedPages: 0,
    },
    patroni: { name, scope: 'shop', version: '4.0.7', state: 'running', paused: false, unlocked: false },
    members: names.map((one, at) => ({
      name: one,
      role: at === 0 ? 'leader' : 'sync_standby',
      state: at === 0 ? 'running' : 'streaming',
      address: `10.0.0.${String(at + 1)}:5432`,
      mayLead: true,
    })),
    settings: { synchronous_mode: true, synchronous_mode_strict: true, synchronous_node_count: 2 },
  };
}

/** An observation of three healthy members. `change` modifies a member's facts, or returns null to make it unreachable. */
export function buildObservation(
  change: (facts: MemberFacts, name: string) => MemberFacts | null = (same) => same,
): ClusterObservation {
  return {
    at: 1_000,
    members: names.map((name) => ({
      label: name,
      at: 1_000,
      answer: change(factsOf(name), name) ?? { kind: 'silent', because: 'no answer within 2000 ms' },
    })),
  };
}
