import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { AgentSelf } from '../client/agent.js';
import type { GuardFound, GuardSettings } from '../guard/guard.js';
import type { Finding } from './finding.js';
import {
  bootstrap,
  bootstrapExpect,
  gossipKey,
  gossipVerified,
  hostNodeId,
  httpTimeout,
  leaveOnTerminate,
  type LintRule,
  raftMultiplier,
  raftProtocol,
  serverHostname,
  skipLeaveOnInterrupt,
} from './rules.js';

/** The lint rules, most severe first. */
const rules: readonly LintRule[] = [
  leaveOnTerminate,
  skipLeaveOnInterrupt,
  bootstrap,
  raftProtocol,
  gossipKey,
  gossipVerified,
  bootstrapExpect,
  raftMultiplier,
  hostNodeId,
  serverHostname,
  httpTimeout,
];

/** The input of the lint: the servers that responded, the number of voters, and autopilot's settings if known. */
export interface LintInput {
  readonly servers: readonly AgentSelf[];
  readonly voters: number;
  readonly autopilot: GuardSettings | null;
  /** Whether autopilot moves votes to servers of a newer version (Consul Enterprise). See {@link GuardFound}. */
  readonly upgradeMigration?: GuardFound['upgradeMigration'];
}

/**
 * Checks the settings that matter when instances are replaced. A setting that an agent does not report counts as bad, unless the agent is
 * newer than the versions whose setting names were verified. Certificates are not checked, because agents do not report their expiry; the
 * boot test of Moult's images checks it.
 */
export function lint({ servers, voters, autopilot, upgradeMigration }: LintInput): readonly Finding[] {
  const own = servers.flatMap((self) => {
    const others = servers.filter((other) => other !== self);
    return rules.flatMap((rule) => {
      const found = rule({ self, voters, others });
      return found === null ? [] : [{ ...downgradeIfRenamed(found, self), node: self.node }];
    });
  });
  const isEnterprise = servers.some(({ version }) => version.includes('+ent'));
  const migrates = isEnterprise && upgradeMigration === 'on' ? [migration] : [];
  return [...own, ...migrates, ...lintAutopilot(autopilot, voters)];
}

/**
 * The lint finding for Consul Enterprise's automated upgrade migration, in which autopilot moves votes to newer servers. Source:
 * https://developer.hashicorp.com/consul/docs/upgrade/instructions/general ("Enterprise upgrades")
 */
const migration: Finding = {
  severity: 'unsafe',
  node: 'cluster',
  setting: 'DisableUpgradeMigration',
  value: 'false',
  because:
    'autopilot would keep servers of the new version without a vote and then take that of the old ones; disable it for the upgrade, on a server and with a management token in CONSUL_HTTP_TOKEN: consul operator autopilot set-config -disable-upgrade-migration=true',
};

/**
 * The last version whose setting names were verified against Consul's source. The names are not a stable API, so in a later version a
 * missing setting may have been renamed. That gives a warning and does not block an upgrade.
 */
const lastCompared = { major: 1, minor: 22, patch: 999 };

function downgradeIfRenamed(found: Omit<Finding, 'node'>, self: AgentSelf): Omit<Finding, 'node'> {
  const version = readVersion(self.version);
  const isKnown = version === null || compareVersions(version, lastCompared) <= 0;
  // A finding about gossip encryption is never reduced to a warning for a newer Consul, because it comes from the agent's statistics, whose
  // names are stable.
  if (isKnown || found.severity !== 'unsafe' || found.value !== 'unread' || found.setting === 'encrypt')
    return found;
  return {
    severity: 'warning',
    setting: found.setting,
    value: found.value,
    because: `Consul ${self.version} does not report this setting under its known name; make sure that it is safe: ${found.because}`,
  };
}

/** Checks autopilot's cluster-wide settings. Those that Moult itself overrides during an upgrade are reported only as a note. */
function lintAutopilot(settings: GuardSettings | null, voters: number): readonly Finding[] {
  if (settings === null) {
    const because = 'autopilot’s settings could not be read';
    return [
      { severity: 'warning', node: 'cluster', setting: 'CleanupDeadServers', value: 'unread', because },
    ];
  }
  const { CleanupDeadServers, MinQuorum } = settings;
  if (CleanupDeadServers === 'false') return [];
  // Measured with Consul 1.8.7 and dead server cleanup on: a stopped server is marked as failed after 6 s, removed after 8 s, and a
  // voter again 20 s after it returns.
  const because =
    'a server that is away for a few seconds loses its vote; Moult disables this during an upgrade';
  const first: Finding = {
    severity: 'note',
    node: 'cluster',
    setting: 'CleanupDeadServers',
    value: 'true',
    because,
  };
  if (MinQuorum === undefined || Number(MinQuorum) >= voters) return [first];
  return [
    first,
    {
      severity: 'note',
      node: 'cluster',
      setting: 'MinQuorum',
      value: MinQuorum,
      because: `below the ${String(voters)} voters, so autopilot may shrink the cluster; Moult raises it during an upgrade`,
    },
  ];
}
