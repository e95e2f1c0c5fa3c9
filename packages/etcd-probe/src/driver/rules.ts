import type { ServiceRules } from '@moult/rolling-upgrade';
import type { Ruling } from '@moult/rolling-upgrade/internal';
import { isMinorStep, versionPath, wayBack } from '../version/version-path.js';

/** The cluster properties that the rules depend on. */
export interface ClusterTraits {
  /** `--election-timeout` of the members, milliseconds: 1000 unless set. */
  readonly electionTimeoutMs: number;
}

/** etcd's traits and its rules for upgrades and rollbacks. Every version since 3.3 can transfer leadership. */
export function etcdRules({ electionTimeoutMs }: ClusterTraits): ServiceRules {
  return {
    traits: { name: 'etcd', leadership: 'transfer', electionTimeoutMs },
    versionPath: (from, to, unhealthy, facts) => {
      const ruling = versionPath(from, to, facts);
      if (ruling.kind === 'refused') return ruling;
      const whole = requireAllHealthy({ from, to, unhealthy });
      return whole.kind === 'refused' ? whole : ruling;
    },
    wayBack,
  };
}

/**
 * etcd requires a healthy cluster for a minor version upgrade, because otherwise two members would be down at once.
 * https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/ ("Preparation")
 */
function requireAllHealthy(step: {
  readonly from: string;
  readonly to: string;
  readonly unhealthy: readonly string[];
}): Ruling {
  if (step.unhealthy.length === 0 || !isMinorStep(step.from, step.to)) return { kind: 'allowed' };
  const out = step.unhealthy.join(', ');
  const because = `${out} is not healthy, and a minor version upgrade of etcd needs all members healthy`;
  return { kind: 'refused', because };
}
