import { readAuthority } from '@moult/member-probe/internal/certificates';
import type { AccessContext, AccessGrant, AccessIssued, AccessRefused, AccessWanted } from '@moult/service';
import { type AgentInputs, keyringFile } from '../access/agent-configuration.js';
import { type ConsulApplication, type IssuedTokens, issueTokens } from '../access/applications.js';
import { consulAccess } from '../access/consul-access.js';
import { connectToConsul } from '../access/consul-api.js';
import type { IssuingAuthority } from '../access/replace-authority.js';
import { ConsulRefused } from '../client/refused.js';
import { placeOf } from './access-place.js';
import { decideApplication, monitoringPolicy, type ObservedServer } from './decide-application.js';
import { gossipKeyName } from './gossip-key.js';
import { readRotationKeyring } from './gossip-renewal.js';
import { constrainMeshCa, openAuthority } from './mesh-ca.js';
import { recordMeshRoot } from './mesh-record.js';
import { leewayMs } from './server-certificates.js';

/** The client port on the service address. */
const httpsPort = 8501;

/** The refusal for servers of an image that serves no clients. */
export const noCertificatesMessage =
  'The servers of this cluster have no certificate for client connections: upgrade to infra-v3.';

/** A refusal, with the command that helps. Pure. */
export function refused(because: string, next?: AccessRefused['next']): AccessRefused {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

/** Issues an application's tokens if ACLs are on, and a certificate unless the servers certify its agents. */
export async function issueAccess(
  context: AccessContext,
  wanted: AccessWanted,
): Promise<AccessIssued | AccessRefused> {
  const { description, secrets, operators, now, recordRevocation } = context;
  if (!(await secrets.list()).includes(consulAccess.secretNames.servers.authority))
    return refused(noCertificatesMessage, { command: 'upgrade' });
  const [server, all] = [await observeServer(context), await consulAccess.list(operators)];
  const decided = decideApplication(wanted, { nodes: description.nodes, server, all, now });
  if (typeof decided === 'string') return refused(decided);
  const keyring = await readRotationKeyring(secrets);
  // The CA cannot be rotated until the gossip key is, which waits for these files. They have no new token.
  const isRenewal = keyring !== null && all.some(({ name }) => name === wanted.name);
  const unconstrained = server.certifies && !isRenewal ? await checkMeshCa(context) : null;
  if (unconstrained !== null) return unconstrained;
  const issuing = await consulAccess.issuingAuthority(context);
  const application = { ...decided, authority: issuing.name };
  const given = { ...server.called, issuing, keyring, pair: await issuePair(context, application, issuing) };
  if (!server.hasAcls) {
    await consulAccess.keep(operators, application);
    return buildFiles(context, application, { ...given, tokens: null });
  }
  try {
    // Safety rule: files for a rotation revoke no token, because running agents keep the files that they have.
    const tokens = await issueTokens(placeOf(context), application, {
      recordRevocation,
      reuses: keyring !== null,
    });
    return await buildFiles(context, application, { ...given, tokens });
  } catch (error) {
    if (!(error instanceof ConsulRefused && /parse ACL rules|Invalid \S+ policy/i.test(error.message)))
      throw error;
    return refused(`Consul rejects the policy: ${error.message}`);
  }
}

/**
 * Safety rule: no token is issued while the CA that certifies agents lacks name constraints, because the application could obtain a
 * certificate that passes as a server's. Otherwise the CA is recorded, because agents are about to depend on it.
 */
async function checkMeshCa(context: AccessContext): Promise<AccessRefused | null> {
  const state = await constrainMeshCa(context);
  if (state === 'constrained') {
    await recordMeshRoot(context.operators, await (await openAuthority(context)).current());
    return null;
  }
  const cause =
    "Consul's service mesh has a custom CA that could issue a server certificate to an application's agent.";
  if (state === 'unconstrained')
    return refused(`${cause} Rotate it, then run this command again.`, {
      command: 'renew-certificates',
      args: '--mesh-ca',
    });
  return refused(
    `${cause} Configure one whose certificate excludes names below ${context.description.environment}.consul (X.509 name constraints), then run this command again.`,
  );
}

async function observeServer(context: AccessContext): Promise<ObservedServer> {
  const [name = ''] = context.description.nodes.map((node) => node.name);
  const self = await (await connectToConsul(context.reach, name)).agentSelf();
  return {
    called: { tls: consulAccess.agentTlsOf(consulAccess.rpcTlsOf(self)), version: self.version },
    certifies: self.settings['AutoEncryptAllowTLS'] === true,
    hasAcls: await (await placeOf(context).acl(name)).isOn(),
  };
}

/**
 * Issues a client certificate and key. They grant access if no token is required; otherwise only the agent uses them. They expire, because Consul cannot
 * revoke certificates. Null if servers issue the agent's certificate.
 */
async function issuePair(
  { now }: AccessContext,
  { name, ends }: ConsulApplication,
  { signing }: IssuingAuthority,
): Promise<string | null> {
  if (ends === null) return null;
  const authority = await readAuthority(signing);
  return authority.issue(
    { name, dns: [], ips: [], uses: ['client'] },
    { notBefore: new Date(now - leewayMs), notAfter: new Date(ends) },
  );
}

/** An application's credentials, and how its agent connects to servers. */
interface Given extends Pick<AgentInputs, 'tls' | 'version'> {
  readonly tokens: IssuedTokens | null;
  /** The application's key and certificate; null if the servers issue its agent's certificate. */
  readonly pair: string | null;
  readonly issuing: IssuingAuthority;
  /** Both gossip keys during a rotation, with the new one first. */
  readonly keyring: readonly string[] | null;
}

/** Builds the application's files for the HTTPS API and for its own agent. */
async function buildFiles(
  context: AccessContext,
  application: ConsulApplication,
  given: Given,
): Promise<AccessIssued> {
  const { pair, issuing, keyring, tokens } = given;
  // Safety rule: monitoring gets neither the gossip key nor an agent's token, with which it could join the cluster.
  const runsAgents = application.policy !== monitoringPolicy;
  const cautions = listCautions(application, runsAgents && keyring !== null);
  return {
    kind: 'issued',
    grant: describeGrant(application),
    ...(tokens !== null && { login: tokens.application.accessor }),
    ...(tokens?.agent !== undefined && { agentLogin: tokens.agent.accessor }),
    files: {
      'ca.pem': issuing.trusted,
      ...(tokens !== null && { token: tokens.application.secret }),
      ...splitPair(pair),
      ...(runsAgents && (await buildAgentFiles(context, application.name, given))),
    },
    addresses: context.description.nodes.map(
      ({ serviceAddress }) => `https://${serviceAddress}:${String(httpsPort)}`,
    ),
    ...(cautions.length > 0 && { cautions }),
  };
}

async function buildAgentFiles(
  { description, secrets }: AccessContext,
  name: string,
  { pair, keyring, tokens, tls, version }: Given,
): Promise<Readonly<Record<string, string>>> {
  const agent = consulAccess.agentConfiguration({
    tls,
    version,
    ...(pair === null && { certifiedBy: 'servers' }),
    token: (tokens?.agent ?? tokens?.application)?.secret ?? null,
    datacenter: description.environment,
    name,
    servers: description.nodes.map(({ serviceAddress }) => serviceAddress),
    gossipKey: keyring?.[0] ?? (await secrets.read([gossipKeyName])).get(gossipKeyName) ?? '',
  });
  return {
    'agent.json': `${JSON.stringify(agent, null, 2)}\n`,
    ...(keyring !== null && { [keyringFile.name]: `${JSON.stringify(keyring)}\n` }),
  };
}

function splitPair(pair: string | null): Readonly<Record<string, string>> {
  if (pair === null) return {};
  const [key = '', ...certificate] = pair.split(/(?=-----BEGIN CERTIFICATE)/);
  return { 'cert.pem': certificate.join(''), 'key.pem': key };
}

function listCautions({ name, policy = '' }: ConsulApplication, isRotating: boolean): readonly string[] {
  const rotating = `The gossip key is being rotated, so an application keeps its newest tokens. Before a new agent's first start, copy ${keyringFile.name} to ${keyringFile.place}, and let the agent write it.`;
  const escalating = `With write access to acl, operator or keyring, ${name} can take over the cluster, and access end does not undo that.`;
  return [
    ...(isRotating ? [rotating] : []),
    ...(/\b(acl|operator|keyring)"?\s*[=:]\s*"write"/i.test(policy) ? [escalating] : []),
  ];
}

/** Describes what an application may do. Pure. */
export function describeGrant({ name, prefix, policy, ends }: ConsulApplication): AccessGrant {
  if (policy === monitoringPolicy) return { name, may: 'read the metrics and settings of agents', ends };
  const may =
    policy === undefined
      ? `read and write keys that begin with ${prefix}, and run agents, services and locks whose names begin with ${name}`
      : `do what its own policy allows, and run agents whose names begin with ${name}`;
  return { name, may, ends };
}
