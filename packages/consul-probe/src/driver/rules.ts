import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { ServiceRules } from '@moult/rolling-upgrade';
import { versionFloors } from '../version/rows.js';
import { versionPath, wayBack } from '../version/version-path.js';

/** The cluster properties that the rules depend on, read before an upgrade is planned. */
export interface ClusterTraits {
  /** The oldest version any member reports. */
  readonly version: string;
  /** Raft's election timeout: 1 s times raft_multiplier, which is 5 unless set. */
  readonly electionTimeoutMs: number;
}

/**
 * The warning about a server that stays down for long: gossip forgets a failed server after `reconnect_timeout`, and the leader then
 * removes it. https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#reconnect_timeout
 */
const longAbsence =
  'Consul removes a server that is down for 72 hours, even with dead-server cleanup off. It becomes a voter again after it returns.';

/** Consul's traits and its rules for upgrades and rollbacks. */
export function consulRules({ version, electionTimeoutMs }: ClusterTraits): ServiceRules {
  const [read, since] = [readVersion(version), readVersion(versionFloors.handsOver.since)];
  const handsOver = read !== null && since !== null && compareVersions(read, since) >= 0;
  return {
    traits: {
      name: 'consul',
      leadership: handsOver ? 'transfer' : 'election',
      electionTimeoutMs,
      longAbsence,
    },
    versionPath,
    wayBack,
  };
}
