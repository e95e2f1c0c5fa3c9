import { randomUUID } from 'node:crypto';
import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { ConsulAcl } from '../client/acl.js';
import { agentRules, moultRules, operatorRules, policyNames } from './policies.js';
import { type AccessStore, operatorSecretNames, serverSecretNames } from './secrets.js';

/** The servers and secret stores that the access control functions work on. */
export interface ConsulAccessPlace {
  readonly servers: readonly string[];
  /** Creates an ACL client for a server, with an optional token. */
  readonly acl: (server: string, token?: string) => Promise<ConsulAcl>;
  /** Reads a server's Consul version. Omit to assume that all servers are new enough to enable ACLs while running. */
  readonly version?: (server: string) => Promise<string>;
  /** The secrets that servers read. */
  readonly secrets: AccessStore;
  /** The secrets that only operators may read. */
  readonly operators: AccessStore;
}

/** The result that lists servers which must restart before the next stage of enabling ACLs, because they read the ACL mode only at startup. */
export interface NotReadYet {
  readonly kind: 'not-read';
  readonly servers: readonly string[];
}

/** The result when a server's Consul version is too old to enable ACLs on a running cluster. */
export interface TooOld {
  readonly kind: 'too-old';
  readonly version: string;
}

/**
 * The oldest version on which ACLs can be enabled while running. Before it, the first server with ACLs refuses all requests, including
 * Moult's, while the leader has no ACLs. https://github.com/hashicorp/consul/pull/16200
 */
const liveAclsSince = { major: 1, minor: 15, patch: 0 };

/**
 * Enables ACLs in two stages so that no client is refused: tokens are first optional, then required. Every server must restart after each
 * stage; call this again to continue. With `if-wanted`, it only sets up a cluster that was created with ACLs.
 */
export async function demandToken(
  place: ConsulAccessPlace,
  when: 'if-wanted' | 'now',
): Promise<{ readonly kind: 'enabled' | 'unchanged' } | NotReadYet | TooOld> {
  const { secrets, operators } = place;
  const { mode, first } = serverSecretNames;
  const names = await secrets.list();
  if (!names.includes(mode))
    return when === 'now' ? { kind: 'not-read', servers: place.servers } : { kind: 'unchanged' };
  const told = await secrets.read([mode, first]);
  const now = told.get(mode);
  if (when === 'if-wanted' && now !== 'deny') return { kind: 'unchanged' };
  if (now === 'off') {
    const old = await findOldVersion(place);
    if (old !== undefined) return { kind: 'too-old', version: old };
    await secrets.replace(mode, 'allow');
    return { kind: 'not-read', servers: place.servers };
  }
  const lacking = await listServersLacking(place, (acl) => (now === 'deny' ? acl.asks() : acl.isOn()));
  if (lacking.length > 0) return { kind: 'not-read', servers: lacking };
  const management = told.get(first) ?? '';
  const isNew = await ensureTokens(place, management);
  if (now === 'deny') return { kind: isNew ? 'enabled' : 'unchanged' };
  await operators.ensure(operatorSecretNames.management, () => management);
  await secrets.replace(mode, 'deny');
  return { kind: 'not-read', servers: place.servers };
}

async function findOldVersion({ servers, version }: ConsulAccessPlace): Promise<string | undefined> {
  if (version === undefined) return undefined;
  const versions = await Promise.all(servers.map((server) => version(server)));
  return versions.find((text) => {
    const read = readVersion(text);
    return read === null || compareVersions(read, liveAclsSince) < 0;
  });
}

async function listServersLacking(
  { servers, acl }: ConsulAccessPlace,
  has: (acl: ConsulAcl) => Promise<boolean>,
): Promise<readonly string[]> {
  const each = servers.map(async (server) => ((await has(await acl(server))) ? [] : [server]));
  return (await Promise.all(each)).flat();
}

/** Creates the tokens of the servers' agents, Moult and operators. Returns whether any was new. */
async function ensureTokens(place: ConsulAccessPlace, management: string): Promise<boolean> {
  const { servers, secrets, operators } = place;
  const [server = ''] = servers;
  const acl = await place.acl(server, management);
  const known = await operators.list();
  const agent = (await secrets.read([serverSecretNames.agent])).get(serverSecretNames.agent) ?? '';
  await acl.setPolicy({ name: policyNames.agents, rules: agentRules(servers) });
  await acl.makeToken({ policy: policyNames.agents, secret: agent });
  const own = [
    [operatorSecretNames.moult, policyNames.moult, moultRules],
    [operatorSecretNames.operator, policyNames.operator, operatorRules],
  ] as const;
  let isNew = false;
  for (const [secretName, policy, rules] of own) {
    await acl.setPolicy({ name: policy, rules });
    if (known.includes(secretName)) continue;
    isNew = true;
    // Delete tokens from a command that was killed before it stored their secret.
    for (const token of await acl.tokens())
      if (token.description === policy) await acl.deleteToken(token.accessor);
    const secret = randomUUID();
    await acl.makeToken({ policy, secret });
    await operators.ensure(secretName, () => secret);
  }
  return isNew;
}
