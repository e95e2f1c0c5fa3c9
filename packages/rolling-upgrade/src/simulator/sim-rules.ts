import type { ServiceTraits } from '../plan/plan.js';
import type { Ruling, ServiceRules } from '../plan/service-rules.js';

/**
 * The simulated service's rules: versions are numbers, upgrades go one version at a time, and downgrades are allowed only while versions
 * are mixed.
 */
export function simRules(traits: Partial<ServiceTraits> = {}): ServiceRules {
  return {
    traits: { name: 'kv', leadership: 'transfer', electionTimeoutMs: 1_000, ...traits },
    versionPath: (from, to) => oneStepUp(Number(from), Number(to)),
    wayBack: ({ from, to, spread }) =>
      spread === 'mixed' || Number(from) <= Number(to)
        ? { kind: 'allowed' }
        : { kind: 'refused', because: `every member has written in the format of ${from}` },
  };
}

/** The version rules of {@link simRules}, for a service without a leader. A scenario that uses them simulates a Cassandra-like ring. */
export function ringRules(): ServiceRules {
  return { ...simRules(), traits: { name: 'kv', leadership: 'none', minBakeMs: 2_000, snapshot: 'volume' } };
}

function oneStepUp(from: number, to: number): Ruling {
  const step = to - from;
  if (step === 0 || step === 1) return { kind: 'allowed' };
  return { kind: 'refused', because: step > 1 ? 'a version would be skipped' : 'a downgrade is a rollback' };
}
