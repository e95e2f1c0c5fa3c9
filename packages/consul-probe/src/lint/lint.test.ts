import { describe, expect, it } from 'vitest';
import type { AgentSelf } from '../client/agent.js';
import { lint } from './lint.js';

const good: AgentSelf = {
  node: 'consul-1',
  nodeId: 'id',
  datacenter: 'dc1',
  version: '1.8.7',
  gossipEncrypted: true,
  raft: {
    state: 'follower',
    term: 2,
    appliedIndex: 9,
    commitIndex: 9,
    lastLogIndex: 9,
    lastContactMs: 10,
    protocolVersion: 3,
  },
  settings: {
    LeaveOnTerm: false,
    SkipLeaveOnInt: true,
    Bootstrap: false,
    BootstrapExpect: 0,
    ConsulRaftElectionTimeout: '1s',
    DisableHostNodeID: true,
    VerifyServerHostname: true,
    EncryptVerifyIncoming: true,
    EncryptVerifyOutgoing: true,
  },
};
const guarded = { CleanupDeadServers: 'false', MinQuorum: '3' } as const;

function findings(change: Record<string, unknown>, self: Partial<AgentSelf> = {}): readonly string[] {
  const server = { ...good, ...self, settings: { ...good.settings, ...change } };
  return lint({ servers: [server], voters: 3, autopilot: guarded }).map(
    ({ severity, setting, value }) => `${severity} ${setting}=${value}`,
  );
}

describe('the lint', () => {
  it('finds nothing where all is well', () => {
    expect(findings({})).toEqual([]);
    expect(findings({ HTTPWriteTimeout: '15m0s' })).toEqual([]);
  });

  it.each<[string, Record<string, unknown>, string]>([
    ['leave_on_terminate', { LeaveOnTerm: true }, 'unsafe leave_on_terminate=true'],
    ['an unreported leave_on_terminate', { LeaveOnTerm: undefined }, 'unsafe leave_on_terminate=unread'],
    ['skip_leave_on_interrupt', { SkipLeaveOnInt: false }, 'unsafe skip_leave_on_interrupt=false'],
    ['bootstrap', { Bootstrap: true }, 'unsafe bootstrap=true'],
    ['an unreported bootstrap_expect', { BootstrapExpect: undefined }, 'unsafe bootstrap_expect=unread'],
    ['bootstrap_expect of another size', { BootstrapExpect: 5 }, 'warning bootstrap_expect=5'],
    ['bootstrap_expect of this size', { BootstrapExpect: 3 }, 'note bootstrap_expect=3'],
    ['raft_multiplier', { ConsulRaftElectionTimeout: '5s' }, 'warning raft_multiplier=5'],
    [
      'an unreported raft_multiplier',
      { ConsulRaftElectionTimeout: undefined },
      'warning raft_multiplier=unread',
    ],
    ['a gossip key not enforced', { EncryptVerifyOutgoing: false }, 'warning encrypt_verify_outgoing=false'],
    ['a short HTTP timeout', { HTTPWriteTimeout: '30s' }, 'warning http_config.write_timeout=30s'],
    ['a host-based node id', { DisableHostNodeID: false }, 'warning disable_host_node_id=false'],
    ['verify_server_hostname', { VerifyServerHostname: false }, 'warning verify_server_hostname=false'],
  ])('finds %s', (_, change, found) => {
    expect(findings(change)).toEqual([found]);
  });

  it('reads settings where newer versions have them', () => {
    const newer = {
      VerifyServerHostname: undefined,
      TLS: { InternalRPC: { VerifyServerHostname: true } },
      EncryptVerifyIncoming: undefined,
      EncryptVerifyOutgoing: undefined,
      StaticRuntimeConfig: { EncryptVerifyIncoming: true, EncryptVerifyOutgoing: true },
    };
    expect(findings(newer)).toEqual([]);
  });

  it('on a newer version, warns of a setting that is not reported and refuses one that is unsafe', () => {
    const version = '2.0.1';
    expect(findings({ LeaveOnTerm: undefined }, { version })).toEqual(['warning leave_on_terminate=unread']);
    expect(findings({ LeaveOnTerm: true }, { version })).toEqual(['unsafe leave_on_terminate=true']);
    expect(findings({ LeaveOnTerm: undefined }, { version: '1.22.1' })).toEqual([
      'unsafe leave_on_terminate=unread',
    ]);
  });

  it('refuses an upgrade while Enterprise autopilot has upgrade migration enabled', () => {
    const settings = (version: string, upgradeMigration: 'on' | 'off'): readonly string[] =>
      lint({ servers: [{ ...good, version }], voters: 3, autopilot: guarded, upgradeMigration }).map(
        ({ severity, setting }) => `${severity} ${setting}`,
      );
    expect(settings('1.16.2+ent', 'on')).toEqual(['unsafe DisableUpgradeMigration']);
    expect(settings('1.16.2+ent', 'off')).toEqual([]);
    expect(settings('1.16.2', 'on')).toEqual([]);
  });

  it('finds servers known by address', () => {
    const raft = good.raft === null ? null : { ...good.raft, protocolVersion: 2 };
    expect(findings({}, { raft })).toEqual(['unsafe raft_protocol=2']);
  });

  it('finds a missing gossip key, and calls it unsafe where other members have one', () => {
    expect(findings({}, { gossipEncrypted: false })).toEqual(['warning encrypt=no key']);
    expect(findings({}, { gossipEncrypted: null })).toEqual(['unsafe encrypt=unread']);
    const servers = [good, { ...good, node: 'consul-2', gossipEncrypted: false }];
    expect(lint({ servers, voters: 3, autopilot: guarded })).toEqual([
      expect.objectContaining({ severity: 'unsafe', node: 'consul-2', setting: 'encrypt' }),
    ]);
  });

  it('notes the autopilot settings that the guard will change', () => {
    const settings = (autopilot: Parameters<typeof lint>[0]['autopilot']): readonly string[] =>
      lint({ servers: [], voters: 3, autopilot }).map(({ severity, setting }) => `${severity} ${setting}`);
    expect(settings({ CleanupDeadServers: 'true', MinQuorum: '0' })).toEqual([
      'note CleanupDeadServers',
      'note MinQuorum',
    ]);
    expect(settings({ CleanupDeadServers: 'true', MinQuorum: '3' })).toEqual(['note CleanupDeadServers']);
    expect(settings(null)).toEqual(['warning CleanupDeadServers']);
  });
});
