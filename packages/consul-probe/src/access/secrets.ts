import type { SecretStore } from '@moult/service';
import { randomUUID } from 'node:crypto';
import { z } from 'zod';

/** Names of the secrets that servers read. See `images/consul` for their use. */
export const serverSecretNames = {
  /** The CA certificate that signs the servers' certificates. */
  authority: 'https-ca',
  /** A server's key and certificate for client connections. */
  pair: (node: string): string => `https-${node}`,
  /** `deny`: requests without a token are refused. `allow`: tokens apply but are optional. `off`: there are no tokens. */
  mode: 'acl-mode',
  /** The servers' use of TLS for RPC; see `RpcTls`. */
  rpcTls: 'rpc-tls',
  agent: 'agent-token',
  /** A token with full access, which the first leader creates. */
  first: 'first-token',
} as const;

/** Names of secrets that only operators may read. */
export const operatorSecretNames = {
  /** The CA's key and certificate. */
  authority: 'https-authority',
  /** The keys and certificates of the old and the new CA during a CA rotation. */
  replacement: 'https-authority-replacement',
  /** A token with full access. */
  management: 'management-token',
  moult: 'moult-token',
  operator: 'operator-token',
  /** The service mesh CA that agents use. It is no secret. */
  meshRoot: 'mesh-root',
  application: (name: string): string => `application-${name}`,
} as const;

/** Reads the servers' ACL mode, or `off` if it was never set. Rejects if the secret was lost. Omit `operators` if the caller cannot read that store. */
export async function readAccessMode(
  servers: Pick<AccessStore, 'list' | 'read'>,
  operators?: Pick<AccessStore, 'list'>,
): Promise<string> {
  const { mode, rpcTls } = serverSecretNames;
  const present = await servers.list();
  refuseLost([mode, rpcTls], { servers: present, operators: (await operators?.list()) ?? [] });
  if (!present.includes(mode)) return 'off';
  return (await servers.read([mode])).get(mode) ?? 'off';
}

/** A secret store, such as `ClusterSecrets` of `@moult/aws`. */
export type AccessStore = Omit<SecretStore, 'path' | 'deleteAll'>;

/** The functions that create certificates. */
export interface Certificates {
  /** The key and certificate of a new CA, in one PEM text. */
  newAuthority(): Promise<string>;
  /** A server's key and certificate, signed by this CA, in one PEM text. */
  issue(authority: string, server: ServerNamed): Promise<string>;
  /** Reissues the CA with the same key and the validity of a new one. */
  extend(authority: string): Promise<string>;
}

/** A server as its certificate names it. */
export interface ServerNamed {
  readonly name: string;
  readonly serviceAddress: string;
}

/** The secrets that must exist before servers start. */
export interface AccessSecretsWanted {
  readonly servers: readonly ServerNamed[];
  /** `deny` for a new cluster that requires tokens and TLS for RPC. An existing cluster keeps its mode. */
  readonly mode: 'deny' | 'off';
  /** `none`: no running server knows the tokens, so lost ones are regenerated. Default: servers may be running. */
  readonly machines?: 'none' | 'running';
}

/**
 * Ensures the servers' client-facing secrets: certificates of one CA, tokens and the ACL mode. Keeps existing ones, and is safe to repeat after a kill.
 * Rejects without changes if a lost secret cannot be regenerated.
 */
export async function ensureAccessSecrets(
  stores: { readonly servers: AccessStore; readonly operators: AccessStore },
  { servers, mode, machines = 'running' }: AccessSecretsWanted,
  certificates: Certificates,
): Promise<void> {
  const { authority, pair, mode: modeName, rpcTls, agent, first } = serverSecretNames;
  const { authority: own, replacement, management } = operatorSecretNames;
  const known = await stores.operators.list();
  const lasting = machines === 'none' ? [modeName, rpcTls] : [modeName, rpcTls, agent, first];
  const before = await stores.servers.list();
  refuseLost(lasting, { servers: before, operators: known });
  // Write the ACL mode before the other secrets, so that a creation that is killed and resumed still counts as a new cluster.
  await stores.servers.ensure(modeName, () => mode);
  // A new cluster with ACLs requires RPC TLS at once, because its servers start together. Any other cluster begins by only accepting TLS,
  // because running servers change one at a time.
  await stores.servers.ensure(rpcTls, () => (mode === 'deny' ? 'require' : 'accept'));
  await stores.servers.ensure(agent, randomUUID);
  if (!before.includes(first)) {
    const copy = known.includes(management)
      ? (await stores.operators.read([management])).get(management)
      : undefined;
    // If the servers' initial management token was lost, restore it from the operators' copy. Consul still knows that token, and if a new
    // one replaced it here, no rotation would ever revoke it.
    await stores.servers.ensure(first, () => copy ?? randomUUID());
  }
  const values = await stores.servers.read([modeName, first]);
  if (values.get(modeName) === 'deny')
    await stores.operators.ensure(management, () => values.get(first) ?? '');

  if (!known.includes(own) && !known.includes(replacement)) {
    const made = await certificates.newAuthority();
    await stores.operators.ensure(own, () => made);
  }
  const signing = signingOf(await readAuthorities(stores.operators));
  const present = new Set(await stores.servers.list());
  for (const server of servers) {
    if (present.has(pair(server.name))) continue;
    const made = await certificates.issue(signing, server);
    await stores.servers.ensure(pair(server.name), () => made);
  }
  // Write the CA certificate last, so that its presence proves that the other secrets were written.
  await stores.servers.ensure(authority, () => certificateOf(signing));
}

/** Instructions for recreating each lost secret by hand. An error message shows them if no running server has a copy of the secret. */
const valuesByHand: Readonly<Record<string, string>> = {
  [serverSecretNames.mode]: 'acl-mode is deny if Consul required tokens, else off',
  [serverSecretNames.rpcTls]: 'rpc-tls is require if Consul refused calls without TLS, else accept',
};

/**
 * Throws if one of the secrets in `names` was lost. Safety rule: regenerating it would allow anonymous access, or give the servers an
 * unknown token. The CA is created after these secrets, so if the operators or the servers have the CA, a missing secret was lost.
 */
function refuseLost(
  names: readonly string[],
  present: { readonly servers: readonly string[]; readonly operators: readonly string[] },
): void {
  const { authority, replacement } = operatorSecretNames;
  const lost = names.filter((name) => !present.servers.includes(name));
  const wereMade =
    present.servers.includes(serverSecretNames.authority) ||
    [authority, replacement].some((name) => present.operators.includes(name));
  if (lost.length === 0 || !wereMade) return;
  const values = lost.flatMap((name) => valuesByHand[name] ?? []);
  const byHand = values.length === 0 ? '' : `. If none runs: ${values.join('; ')}`;
  throw Object.assign(
    new Error(
      `the cluster's secrets ${lost.join(', ')} are missing, and cannot be regenerated for servers that use the others. A running server has copies in /run/consul/secrets: store them again from there${byHand}`,
    ),
    { reason: 'secret-missing' },
  );
}

/**
 * Issues a new key and certificate to every server, and extends the CA's expiry. The CA keeps its key, so old and new certificates trust each other and
 * servers may load them in any order. Safe to repeat after a kill.
 */
export async function renewCertificates(
  stores: { readonly servers: AccessStore; readonly operators: AccessStore },
  servers: readonly ServerNamed[],
  certificates: Certificates,
): Promise<void> {
  const { authority } = operatorSecretNames;
  const signing = await certificates.extend((await stores.operators.read([authority])).get(authority) ?? '');
  await stores.operators.replace(authority, signing);
  await stores.servers.replace(serverSecretNames.authority, certificateOf(signing));
  for (const server of servers)
    await stores.servers.replace(
      serverSecretNames.pair(server.name),
      await certificates.issue(signing, server),
    );
}

/** A CA rotation in progress: the key and certificate of the old and the new CA, and which one signs applications' certificates. */
export interface AuthorityReplacement {
  readonly old: string;
  readonly new: string;
  readonly signs: 'old' | 'new';
}

const replacementSchema: z.ZodType<AuthorityReplacement> = z.object({
  old: z.string(),
  new: z.string(),
  signs: z.enum(['old', 'new']),
});

/** Reads the CA's key and certificate as one text, or both CAs during a replacement. */
export async function readAuthorities(
  operators: Pick<AccessStore, 'list' | 'read'>,
): Promise<string | AuthorityReplacement> {
  const { authority, replacement } = operatorSecretNames;
  const isReplaced = (await operators.list()).includes(replacement);
  const name = isReplaced ? replacement : authority;
  const text = (await operators.read([name])).get(name) ?? '';
  return isReplaced ? replacementSchema.parse(JSON.parse(text)) : text;
}

/** The CA that currently signs. Pure. */
export function signingOf(authorities: string | AuthorityReplacement): string {
  return typeof authorities === 'string' ? authorities : authorities[authorities.signs];
}

/** A CA's certificate without its key. Pure. */
export function certificateOf(signing: string): string {
  return /-----BEGIN CERTIFICATE-----[^]*/.exec(signing)?.[0] ?? '';
}

/** Names of everything that `servers` read. */
export function accessSecretsOf(servers: readonly string[]): readonly string[] {
  const { authority, pair, mode, rpcTls, agent, first } = serverSecretNames;
  return [mode, rpcTls, agent, first, ...servers.map(pair), authority];
}
