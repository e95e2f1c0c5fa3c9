import type { AgentSelf, GossipMember } from '../client/agent.js';
import { settingOf } from '../lint/settings.js';
import type { AgentInputs } from './agent-configuration.js';
import type { ConsulApplication } from './applications.js';
import { type AccessStore, serverSecretNames } from './secrets.js';

/**
 * A server's use of TLS for RPC. `accept`: it connects without TLS and accepts both. `use`: it connects with TLS. `require`: it also
 * refuses connections without TLS and verifies the hostnames of servers.
 */
export type RpcTls = 'accept' | 'use' | 'require';

/** Reads the servers' stored RPC TLS mode. Default: `accept`. */
export async function readRpcTls(servers: Pick<AccessStore, 'list' | 'read'>): Promise<RpcTls> {
  const { rpcTls } = serverSecretNames;
  if (!(await servers.list()).includes(rpcTls)) return 'accept';
  const told = (await servers.read([rpcTls])).get(rpcTls);
  if (told === 'accept' || told === 'use' || told === 'require') return told;
  throw new Error(`the secret ${rpcTls} must be accept, use or require`);
}

/** The RPC TLS mode that a server reports. `none`: it has no certificate and refuses TLS. `not-told`: its report lacks a setting. Pure. */
export function rpcTlsOf(self: AgentSelf): RpcTls | 'none' | 'not-told' {
  const certificate = settingOf(self, 'TLS.InternalRPC.CertFile', 'CertFile');
  const calls = settingOf(self, 'TLS.InternalRPC.VerifyOutgoing', 'VerifyOutgoing');
  const refuses = settingOf(self, 'TLS.InternalRPC.VerifyIncoming', 'VerifyIncomingRPC');
  const knows = settingOf(self, 'TLS.InternalRPC.VerifyServerHostname', 'VerifyServerHostname');
  if (typeof certificate !== 'string') return 'not-told';
  if (certificate === '') return 'none';
  if ([calls, refuses, knows].some((one) => typeof one !== 'boolean')) return 'not-told';
  if (calls === false) return 'accept';
  return refuses === true && knows === true ? 'require' : 'use';
}

/**
 * The TLS mode for an application's agent, given the servers' mode. TLS is off only if they report having no certificate, because a refused
 * connection gets noticed and an unencrypted one does not. Pure.
 */
export function agentTlsOf(does: ReturnType<typeof rpcTlsOf>): AgentInputs['tls'] {
  if (does === 'none') return 'off';
  return does === 'require' ? 'named' : 'on';
}

/**
 * The names of live client agents that have no valid certificate, which servers that require TLS would refuse. An agent belongs to the
 * application whose name is a prefix of its own. `now` is in milliseconds since the epoch. Pure.
 */
export function agentsWithoutCertificate(
  members: readonly GossipMember[],
  applications: readonly ConsulApplication[],
  now: number,
): readonly string[] {
  const certified = applications.filter(
    ({ agent, ends }) => agent === 'certified' && (ends === null || Date.parse(ends) > now),
  );
  return members
    .filter(({ role, status }) => role === 'client' && status === 'alive')
    .map(({ name }) => name)
    .filter((name) => !certified.some((application) => name.startsWith(application.name)));
}
