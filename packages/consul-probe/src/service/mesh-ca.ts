import { excludesDomain, createStoredAuthority } from '@moult/member-probe/internal/certificates';
import {
  type AccessContext,
  type ClusterConnection,
  CommandFailed,
  type DataProtection,
  poll,
  type Rotation,
  type RotationContext,
  type SecretStore,
} from '@moult/service';
import { readOperatorToken, connectToConsul, openConsulTransport } from '../access/consul-api.js';
import { type ConsulAuthority, consulAuthority } from '../client/authority.js';
import { ConsulRefused } from '../client/refused.js';
import type { MeshRoot } from '../snapshot/contents.js';
import { openManager } from './manager.js';
import { recordMeshRoot } from './mesh-record.js';
import { leewayMs, openOperatorSecrets } from './server-certificates.js';

/** The validity of the service mesh CA (ms). Nothing rotates it on a schedule, so it must outlive the cluster. */
const validMs = 100 * 365 * 86_400_000;

/** How long to wait for Consul's built-in CA (ms). Consul creates it a few seconds after the first leader election. */
const readyMs = 60_000;

/** The name of Consul's own CA provider. */
const builtIn = 'consul';

/** Whether a CA's name constraints exclude the servers of this environment. Pure. */
export function isConstrained({ certificate }: Pick<MeshRoot, 'certificate'>, environment: string): boolean {
  return excludesDomain(certificate, `${environment}.consul`);
}

/** Whether any of these servers issues certificates to agents, in exchange for a token. */
export async function certifiesAgents(reach: ClusterConnection, token?: string | null): Promise<boolean> {
  const servers = await Promise.all(
    reach.nodes.map(async (node) => (await connectToConsul(reach, node, token)).agentSelf()),
  );
  return servers.some(({ settings }) => settings['AutoEncryptAllowTLS'] === true);
}

/** A client of the CA on the first server, with the management token. */
export async function openAuthority(
  context: Pick<AccessContext, 'operators' | 'reach' | 'secrets'>,
): Promise<ConsulAuthority> {
  const { transport, token } = await openManager(context);
  return consulAuthority(transport, token === null ? {} : { token });
}

/**
 * Prevents agents from obtaining a server certificate. Servers sign any name that an agent requests, and replicate all data to any peer with a server's
 * name. Consul's generated CA is therefore replaced by one whose name constraints exclude the datacenter's hosts.
 * If another CA is configured, it changes nothing, and returns whether that is a built-in one, which can be rotated, or `foreign`.
 */
export async function constrainMeshCa(
  context: AccessContext,
): Promise<'constrained' | 'foreign' | 'unconstrained'> {
  const { environment } = context.description;
  const authority = await openAuthority(context);
  return poll<'constrained' | 'foreign' | 'unconstrained'>(
    async () => {
      const root = await authority.current();
      if (root === null) return { kind: 'not-yet', because: 'Consul has no CA yet' };
      if (isConstrained(root, environment)) return { kind: 'done', value: 'constrained' };
      if ((await authority.origin()) === 'configured')
        return {
          kind: 'done',
          value: (await authority.provider()) === builtIn ? 'unconstrained' : 'foreign',
        };
      await authority.replace(await createMeshCa(root, environment, context.now));
      return { kind: 'not-yet', because: 'Consul still uses the previous CA' };
    },
    {
      what: 'Consul’s CA for agents',
      everyMs: 1_000,
      deadlineMs: readyMs,
      // Consul returns 500 while it has no leader.
      isFatal: (error) => error instanceof ConsulRefused && error.status < 500,
    },
  );
}

/**
 * Creates a CA that excludes the servers of `environment`, or no names if that is null. Consul's requirements for it:
 * https://developer.hashicorp.com/consul/docs/secure-mesh/certificate/built-in
 */
async function createMeshCa(
  { trustDomain }: MeshRoot,
  environment: string | null,
  now: number,
): Promise<{ readonly certificate: string; readonly key: string }> {
  const validity = { notBefore: new Date(now - leewayMs), notAfter: new Date(now + validMs) };
  const made = await createStoredAuthority('moult consul agents', validity, {
    ...(environment !== null && { excludes: `${environment}.consul` }),
    uri: `spiffe://${trustDomain}`,
  });
  const [key = '', certificate = ''] = made.split(/(?=-----BEGIN CERTIFICATE)/);
  return { certificate, key };
}

const stage = 'mesh-replaced';

/** Gives the service mesh CA a new key. Consul signs the new root with the old one, so no agent or server needs a restart. */
export const meshCaRotation: Rotation = {
  next: (from) => (from === null ? stage : null),
  check: async (secrets, { to }, context) => {
    if (to !== null) await openRotatable(secrets, context);
  },
  write: async (secrets, { to }, context) => {
    if (to === null) return 'unchanged';
    const { environment } = context.description;
    const { authority, root } = await openRotatable(secrets, context);
    // The constraints invalidate the certificates of some gateways, so a CA that certifies no agents does not gain them.
    const needsConstraints = isConstrained(root, environment) || (await certifiesAgents(context.reach));
    const next = await createMeshCa(root, needsConstraints ? environment : null, context.now);
    await authority.replace(next);
    await recordMeshRoot(await openOperatorSecrets(secrets, context), {
      ...root,
      certificate: next.certificate,
    });
    return 'unchanged';
  },
  says: () => 'the service mesh CA has a new key',
  done: 'running agents and mesh proxies get certificates from the new CA by themselves',
  afterwards:
    'Servers trust the old CA for twice the lifetime of its certificates, by default six days. Take a backup now: if all servers are lost, older backups cannot bring the new CA back.',
};

/**
 * Opens the CA for a rotation. Safety rule: another provider is never replaced by Consul's own.
 * @throws {CommandFailed} (4)
 */
async function openRotatable(
  secrets: SecretStore,
  context: RotationContext,
): Promise<{ readonly authority: ConsulAuthority; readonly root: MeshRoot }> {
  const operators = await openOperatorSecrets(secrets, context);
  const authority = await openAuthority({ reach: context.reach, secrets, operators });
  const root = await authority.current();
  if (root === null) throw CommandFailed.of('not-supported', 4, 'This cluster has no service mesh CA.');
  const provider = await authority.provider();
  if (provider === builtIn) return { authority, root };
  const because = `The service mesh CA has the provider ${provider}, and Moult rotates only Consul's own. Rotate it with that provider.`;
  throw CommandFailed.of('not-supported', 4, because);
}

/** The name constraints of a CA with which servers certify agents. */
export const meshCaConstraints: DataProtection = {
  risk: "the CA that certifies agents lacks name constraints, so an application's token can obtain a server's certificate",
  command: { name: 'renew-certificates', args: '--mesh-ca' },
  check: async (connection, node) => {
    const { settings, datacenter } = await (await connectToConsul(connection, node)).agentSelf();
    if (settings['AutoEncryptAllowTLS'] !== true) return 'present';
    const authority = consulAuthority(
      await openConsulTransport(connection, node),
      await readOperatorToken(connection),
    );
    const root = await authority.current().catch(() => null);
    if (root === null) return 'unknown';
    return isConstrained(root, datacenter) ? 'present' : 'missing';
  },
};
