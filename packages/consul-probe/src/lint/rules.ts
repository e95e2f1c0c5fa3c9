import { goDurationMs } from '@moult/member-probe/internal';
import type { AgentSelf } from '../client/agent.js';
import type { Finding } from './finding.js';
import { settingOf } from './settings.js';

/** The input of a lint rule: one server, the number of voters and the other servers. */
interface LintSubject {
  readonly self: AgentSelf;
  readonly voters: number;
  readonly others: readonly AgentSelf[];
}

/** A lint rule, which returns one finding or null. */
export type LintRule = (subject: LintSubject) => Omit<Finding, 'node'> | null;

const unsafe = (setting: string, value: unknown, because: string): Omit<Finding, 'node'> => ({
  severity: 'unsafe',
  setting,
  value: shown(value),
  because,
});
const warning = (setting: string, value: unknown, because: string): Omit<Finding, 'node'> => ({
  severity: 'warning',
  setting,
  value: shown(value),
  because,
});

/** A running server keeps the value with which it has started, so editing its file lifts no refusal. */
const restartByHand =
  'then restart each server once by hand, and wait until consul operator raft list-peers shows it as a voter before the next';

/** A server that leaves the cluster on SIGTERM loses its vote, so the peer set would shrink with every replaced node. */
export const leaveOnTerminate: LintRule = ({ self }) => {
  const value = settingOf(self, 'LeaveOnTerm');
  if (value === false) return null;
  return unsafe(
    'leave_on_terminate',
    value,
    `a server stopped by SIGTERM leaves the cluster and loses its vote. Set it to false; ${restartByHand}`,
  );
};

/** A server must not leave the cluster on SIGINT either, which older systemd units send. */
export const skipLeaveOnInterrupt: LintRule = ({ self }) => {
  const value = settingOf(self, 'SkipLeaveOnInt');
  if (value === true) return null;
  return unsafe(
    'skip_leave_on_interrupt',
    value,
    `a server stopped by SIGINT leaves the cluster and loses its vote. Set it to true; ${restartByHand}`,
  );
};

/**
 * A server in bootstrap mode forms a second cluster when it starts on an empty volume. This also catches `bootstrap_expect = 1`, which the
 * agent turns into `bootstrap` (seen with 1.8.7).
 */
export const bootstrap: LintRule = ({ self }) => {
  const because = 'started with an empty volume it would form a second cluster by itself';
  const alone = settingOf(self, 'Bootstrap');
  if (alone !== false) return unsafe('bootstrap', alone, because);
  const expect = settingOf(self, 'BootstrapExpect');
  return typeof expect === 'number' ? null : unsafe('bootstrap_expect', expect, because);
};

/**
 * Checks `bootstrap_expect`. With a value above one, a server that starts empty first queries its peers, and joins their cluster if they
 * have one.
 */
export const bootstrapExpect: LintRule = ({ self, voters }) => {
  const expect = settingOf(self, 'BootstrapExpect');
  if (typeof expect !== 'number' || expect < 2) return null;
  if (expect !== voters) {
    const because = `the cluster has ${String(voters)} voters; servers that expect different numbers do not bootstrap`;
    return warning('bootstrap_expect', expect, because);
  }
  return {
    severity: 'note',
    setting: 'bootstrap_expect',
    value: shown(expect),
    because: 'needed to form the cluster once; safe only while every replaced node keeps its volume',
  };
};

const electionTimeout = 'ConsulRaftElectionTimeout';

/** A server's Raft election timeout (ms), or null if it does not report it. */
export function electionTimeoutMsOf(self: AgentSelf): number | null {
  const value = settingOf(self, electionTimeout);
  return typeof value === 'string' ? goDurationMs(value) : null;
}

/** Checks `raft_multiplier`, which scales Raft's 1 s election timeout. The agent's DebugConfig shows only the resulting timeout. */
export const raftMultiplier: LintRule = ({ self }) => {
  const value = settingOf(self, electionTimeout);
  const ms = electionTimeoutMsOf(self);
  if (ms === null) return warning('raft_multiplier', value, 'the election timeout could not be read');
  if (ms <= 1000) return null;
  const because = `election timeout ${String(ms)} ms: stopping the leader stops writes for several times as long`;
  return warning('raft_multiplier', ms / 1000, because);
};

/** A member without the gossip key is cut off when it restarts. Members can differ only while encryption is being rolled out. */
export const gossipKey: LintRule = ({ self, others }) => {
  if (self.gossipEncrypted === true) return null;
  if (self.gossipEncrypted === null)
    return unsafe('encrypt', undefined, 'the agent does not report whether gossip is encrypted');
  if (others.some(({ gossipEncrypted }) => gossipEncrypted === true)) {
    return unsafe(
      'encrypt',
      'no key',
      'other members have a gossip key: after a restart this one cannot join them',
    );
  }
  return warning('encrypt', 'no key', 'anyone who reaches the gossip port can read and join');
};

/** Gossip verification is turned off while encryption is being rolled out, and should be turned on again afterwards. */
export const gossipVerified: LintRule = ({ self }) => {
  if (self.gossipEncrypted !== true) return null;
  const names = ['EncryptVerifyIncoming', 'EncryptVerifyOutgoing'];
  const off = names.find((name) => settingOf(self, name, `StaticRuntimeConfig.${name}`) !== true);
  if (off === undefined) return null;
  const because = 'the gossip key is not enforced; a key rotation may have stopped half-way';
  return warning(off === names[0] ? 'encrypt_verify_incoming' : 'encrypt_verify_outgoing', false, because);
};

/** A node id derived from the host changes with the instance, and so would the member's Raft identity. */
export const hostNodeId: LintRule = ({ self }) => {
  const value = settingOf(self, 'DisableHostNodeID');
  if (value === true) return null;
  return warning(
    'disable_host_node_id',
    value,
    'without the node-id on its volume the new machine is another node',
  );
};

/** Without `verify_server_hostname`, any client's certificate can be used to act as a server. */
export const serverHostname: LintRule = ({ self }) => {
  const value = settingOf(self, 'TLS.InternalRPC.VerifyServerHostname', 'VerifyServerHostname');
  if (value === true) return null;
  return warning(
    'verify_server_hostname',
    value,
    'a client whose certificate was stolen can be restarted as a server',
  );
};

/** Before Raft protocol 3, servers are identified by address and most of autopilot is unavailable. */
export const raftProtocol: LintRule = ({ self }) => {
  const value = self.raft?.protocolVersion;
  if (value === undefined || value >= 3) return null;
  return unsafe(
    'raft_protocol',
    value,
    'servers are known by address instead of by id, and autopilot needs 3',
  );
};

/**
 * The write timeout cuts any longer response. A blocking query may take ten minutes, and Moult allows a snapshot five. Versions without
 * this setting have no limit. Source: https://github.com/hashicorp/consul/pull/23267
 */
export const httpTimeout: LintRule = ({ self }) => {
  const value = settingOf(self, 'HTTPWriteTimeout');
  const ms = typeof value === 'string' ? goDurationMs(value) : null;
  if (ms === null || ms === 0 || ms > 600_000) return null;
  return warning(
    'http_config.write_timeout',
    value,
    'longer snapshots and blocking queries are cut; set it and read_timeout to 15m',
  );
};

function shown(value: unknown): string {
  if (value === undefined) return 'unread';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
