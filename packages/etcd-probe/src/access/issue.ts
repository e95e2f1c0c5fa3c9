import type { AccessWanted } from '@moult/service';
import { memberDeadlineMs, type Tls } from '@moult/member-probe/internal';
import type { EtcdAuth } from '../client/auth.js';
import { etcdClient } from '../client/client.js';
import { readMemberAuthorities, nameOfAuthority, operatorSecretNames } from '../secrets/access-authority.js';
import { readAuthority } from '@moult/member-probe/internal/certificates';
import { certificatesIn, keptAuthoritiesIn } from '../secrets/pem.js';
import { openAuthClient, clientPort, type EtcdReach, connectToEtcd, openTransport } from './reach.js';
import { type Grant, withCertificate } from './grant.js';
import { keepGrant, listGrants } from './grants.js';
import type { EtcdAccessPlace, EtcdAccessRefusal } from './place.js';

/** The access to issue to an application. */
export type EtcdAccessWanted = Omit<AccessWanted, 'daysSaid'>;

/** The issued access. Its certificate and key exist nowhere else. */
export interface EtcdAccessIssued {
  readonly kind: 'issued';
  readonly grant: Grant;
  /** When the new certificate expires, in milliseconds since the epoch. */
  readonly ends: number;
  readonly files: Readonly<Record<'ca.pem' | 'cert.pem' | 'key.pem', string>>;
  readonly endpoints: readonly string[];
}

const dayMs = 86_400_000;

/** Backdates certificates to allow for clock skew. */
const leewayMs = 3_600_000;

/**
 * Issues a certificate to an application, and creates its user and role if authentication is on. First verifies that every reachable member accepts the
 * certificate. A repeated call issues another one, and earlier ones stay valid until they expire.
 */
export async function issueAccess(
  { reach, nodes, secrets, operators }: EtcdAccessPlace,
  { name, prefix, days }: EtcdAccessWanted,
): Promise<EtcdAccessIssued | EtcdAccessRefusal> {
  // Reject reserved names. etcd takes a certificate's common name as the user, so a member's certificate would authenticate as an
  // application with the same name.
  if (['root', 'operator', ...nodes.map((node) => node.name)].includes(name)) return { kind: 'name-taken' };
  const auth = await openAuthClient(reach);
  const isAsked = await auth.isOn();
  const known = (await listGrants(operators)).find((one) => one.name === name);
  if (isAsked && known === undefined && (await auth.hasUser(name))) return { kind: 'name-taken' };

  const { authorities } = operatorSecretNames;
  if (!(await operators.list()).includes(authorities)) {
    return { kind: 'not-read', nodes: nodes.map((node) => node.name) };
  }
  const [signing = ''] = keptAuthoritiesIn((await operators.read([authorities])).get(authorities) ?? '');
  const now = reach.now();
  const ends = now + days * dayMs;
  const own = await (
    await readAuthority(signing)
  ).issue(
    { name, dns: [], ips: [], uses: ['client'] },
    { notBefore: new Date(now - leewayMs), notAfter: new Date(ends) },
  );
  const ca = await readMemberAuthorities(secrets);
  const refusing = await listRefusingNodes(reach, { ca, cert: own, key: own });
  if (refusing.length > 0) return { kind: 'not-read', nodes: refusing };

  const before = known ?? { name, prefix: `${name}/`, ends: {} };
  const grant = withCertificate(
    { ...before, prefix: prefix ?? before.prefix },
    { by: nameOfAuthority(signing), ends },
    now,
  );
  // Record the grant before creating the user, so that access created by a killed command is listed and can be revoked.
  await keepGrant(operators, grant);
  if (isAsked) await admit(auth, grant);
  const certificate = certificatesIn(own).join('');
  return {
    kind: 'issued',
    grant,
    ends,
    files: { 'ca.pem': ca, 'cert.pem': certificate, 'key.pem': own.replace(certificate, '') },
    endpoints: nodes.map(({ serviceAddress }) => `https://${serviceAddress}:${String(clientPort)}`),
  };
}

/** Name of the role that an application has for itself. */
export function roleOf(name: string): string {
  return `moult-${name}`;
}

/** Creates the user and role of an application, which is identified by its certificate's common name. */
export async function admit(auth: EtcdAuth, { name, prefix }: Grant): Promise<void> {
  await auth.addRole(roleOf(name));
  await auth.allowPrefix(roleOf(name), prefix);
  await auth.addUser({ name, password: null });
  await auth.grantRole(name, roleOf(name));
}

/** The nodes that accept the operator's certificate but refuse the application's. Rejects if no member is reachable. */
async function listRefusingNodes(reach: EtcdReach, tls: Tls): Promise<readonly string[]> {
  const answers = await Promise.all(
    reach.nodes.map(async (node) => {
      const operator = await connectToEtcd(reach, node)
        .then((member) => member.versions())
        .catch((error: unknown) => ({ silent: error }));
      if ('silent' in operator) return operator;
      // Try the certificate twice, to rule out a transient connection failure.
      const isAccepted = (await accepts(reach, node, tls)) || (await accepts(reach, node, tls));
      return { node, isAccepted };
    }),
  );
  const heard = answers.flatMap((one) => ('silent' in one ? [] : [one]));
  const [first] = answers;
  if (heard.length === 0 && first !== undefined && 'silent' in first) throw first.silent;
  return heard.flatMap(({ node, isAccepted }) => (isAccepted ? [] : [node]));
}

/** Whether a member accepts a client certificate. The version endpoint needs no login. */
async function accepts(reach: EtcdReach, node: string, tls: Tls): Promise<boolean> {
  return openTransport(reach, node, tls)
    .then((transport) => etcdClient(transport, { deadlineMs: memberDeadlineMs(reach) }).versions())
    .then(
      () => true,
      () => false,
    );
}
