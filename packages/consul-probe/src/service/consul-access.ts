import { gossipKeyName } from './gossip-key.js';
import {
  poll,
  type AccessGrant,
  type AccessIssued,
  type AccessContext,
  type AccessRefused,
  type AccessStep,
  type AccessWanted,
  type ApplicationAccess,
} from '@moult/service';
import type { AgentTold } from '../access/agent-configuration.js';
import { consulAccess } from '../access/consul-access.js';
import type { ConsulAccessPlace } from '../access/demand-token.js';
import { consulAcl } from '../client/acl.js';
import {
  type ConsulApplication,
  listAccessors,
  listTokens,
  readKeyPrefix,
  revokeTokens,
} from '../access/applications.js';
import { ConsulRefused } from '../client/refused.js';
import type { IssuingAuthority } from '../access/replace-authority.js';
import { readAuthority } from '@moult/member-probe/certificates';
import { limitAgentAuthority } from './agent-authority.js';
import { consulTransport, consulMember } from '../access/consul-api.js';
import { leewayMs } from './server-certificates.js';

const { servers, operators: own } = consulAccess.secretNames;

/** The client port on the service address. */
const httpsPort = 8501;

const dayMs = 86_400_000;

/** How long to wait for the ACL system (ms). It is ready a few seconds after the first leader election. */
const readyMs = 60_000;

/** Application access to Consul: by token if servers require one, otherwise by client certificate. */
export const accessToConsul: ApplicationAccess = {
  isAsked: (place) => isAsked(placeOf(place)),
  issue: async (place, wanted) => {
    const { description, secrets, operators } = place;
    const all = await consulAccess.list(operators);
    const unfit = nameConflict(place, wanted, all);
    if (unfit !== null) return refused(unfit);
    if (!(await secrets.list()).includes(servers.authority))
      return refused(noCertificatesMessage, { command: 'upgrade' });
    const [first = ''] = description.nodes.map(({ name }) => name);
    const server = await serverOf(place, first);
    const uncertified = server.certifies ? await certificationBlocker(place, wanted, first) : null;
    if (uncertified !== null) return refused(uncertified);
    const issuing = await consulAccess.issuingAuthority(place);
    const application = { ...applicationOf(place, wanted, { all, server }), authority: issuing.name };
    const pair = await newPair(place, application, issuing);
    if (!(await (await placeOf(place).acl(first)).isOn())) {
      await consulAccess.keep(operators, application);
      return issued(place, application, { ...server.called, token: null, pair, issuing });
    }
    const token = await consulAccess.issueToken(placeOf(place), application, place.recordRevocation);
    const [login] = await listAccessors(placeOf(place), application.name);
    const result = await issued(place, application, { ...server.called, token, pair, issuing });
    return login === undefined ? result : { ...result, login };
  },
  list: async (operators) => (await consulAccess.list(operators)).map(grantOf),
  membersEnd: async (operators) => {
    if (!(await operators.list()).includes(own.authority)) return null;
    const signing = (await operators.read([own.authority])).get(own.authority) ?? '';
    // The CA's expiry stands for that of the server certificates, which are issued with the CA or later and are rotated with it.
    return (await readAuthority(signing)).notAfter.toISOString();
  },
  end: async (place, name) => {
    const known = (await consulAccess.list(place.operators)).find((one) => one.name === name);
    if (known === undefined)
      return refused('No application has access under this name.', { command: 'access', args: 'list' });
    if (await isAsked(placeOf(place)))
      await consulAccess.endTokens(placeOf(place), name, place.recordRevocation);
    else if (known.ends !== null && Date.parse(known.ends) > place.now) {
      const because = `Consul requires no token here, so this certificate allows access to every key until ${known.ends.slice(0, 10)}. It can be revoked once ACLs are enabled.`;
      return refused(because, { command: 'access', args: 'enable' });
    } else await consulAccess.forget(place.operators, name);
    return {
      kind: 'ended',
      says: `Consul's API refuses ${name} from now on, but its instance still has the gossip key.`,
      steps: [...keySteps(place), ...(await rpcSteps(place))],
    };
  },
  logins: {
    grantPrefix: own.application(''),
    readPrefix: readKeyPrefix,
    list: (place) => listTokens(placeOf(place)),
    revoke: (place, tokens) => revokeTokens(placeOf(place), tokens),
  },
  enable: async (place, when) => {
    const answer = await poll(
      async () => {
        try {
          return { kind: 'done', value: await consulAccess.demandToken(placeOf(place), when) };
        } catch (error) {
          if (error instanceof ConsulRefused && /legacy mode|ACL not found/.test(error.message))
            return { kind: 'not-yet', because: error.message };
          throw error;
        }
      },
      { what: 'access control of Consul', everyMs: 1_000, deadlineMs: readyMs },
    );
    if (answer.kind === 'too-old')
      return refused(
        `While ACLs are being enabled, Consul ${answer.version} refuses all requests without a token, including Moult's. It needs 1.15 or later: upgrade it first, or create a new cluster.`,
        { command: 'status' },
      );
    if (answer.kind !== 'not-read') {
      const [first = ''] = place.reach.nodes;
      // Constrain the CA before any token exists with which an agent could request a certificate.
      if ((await serverOf(place, first)).certifies) await limitAgentAuthority(place, first);
      return when === 'now' ? { ...answer, steps: await rpcSteps(place) } : answer;
    }
    if (!(await place.secrets.list()).includes(servers.authority))
      return refused(noCertificatesMessage, { command: 'upgrade' });
    return refused(
      `Servers load the ACL mode only at startup, and allow requests without a token until then: ${answer.servers.join(', ')} have to be replaced once. Then run this command again.`,
      { command: 'renew-certificates', args: '--reread' },
    );
  },
};

/**
 * The steps that an operator must take so that a revoked application loses the gossip key. Its instance must be blocked before the key is
 * rotated, or it would receive the new one.
 */
function keySteps({ description: { clients } }: AccessContext): readonly AccessStep[] {
  const group = clients === undefined ? '' : ` ${clients.securityGroupId}`;
  return [
    { says: `First remove the security group${group} from that instance, or it receives the next key, too.` },
    { says: 'Then rotate the gossip key', next: { command: 'renew-certificates' } },
  ];
}

/**
 * The steps to enable TLS for RPC, if it is not required yet. Safety rule: only TLS, and not ACLs, stops an instance with the gossip key
 * from joining as a server.
 */
async function rpcSteps({ secrets }: AccessContext): Promise<readonly AccessStep[]> {
  if ((await consulAccess.readRpcTls(secrets)) === 'require') return [];
  const says =
    'RPC does not require TLS yet, so an instance with the gossip key can join as a server. Require it';
  return [{ says, next: { command: 'renew-certificates', args: '--rpc-tls' } }];
}

const noCertificatesMessage =
  'The servers of this cluster have no certificate for client connections: upgrade to infra-v3.';

const tokenExpiryMessage = 'A Consul token does not expire: omit --days, and revoke it with access end.';

/**
 * The error message for a custom CA without name constraints. Safety rule: with such a CA, an application could use its token to obtain a
 * certificate that passes as a server's.
 */
const unconstrainedCaMessage = (environment: string): string =>
  `Consul's service mesh has a custom CA that could issue a server certificate to an application's agent. Configure one whose certificate excludes names below ${environment}.consul (X.509 name constraints), then run this command again.`;

/** Why servers must not issue a certificate to the application's agent; null if they may while its token is valid. */
async function certificationBlocker(
  place: AccessContext,
  { daysSaid }: AccessWanted,
  server: string,
): Promise<string | null> {
  if (daysSaid === true) return tokenExpiryMessage;
  const limits = await limitAgentAuthority(place, server);
  return limits === 'foreign' ? unconstrainedCaMessage(place.description.environment) : null;
}

/** Builds the application's record. If servers issue agent certificates, it needs only a token, which does not expire. Pure. */
function applicationOf(
  { now }: AccessContext,
  { name, prefix, days }: AccessWanted,
  { all, server }: { readonly all: readonly ConsulApplication[]; readonly server: ServerSeen },
): ConsulApplication {
  const known = all.find((one) => one.name === name);
  return {
    name,
    prefix: prefix ?? known?.prefix ?? `${name}/`,
    ends: server.certifies ? null : new Date(now + days * dayMs).toISOString(),
    ...(server.called.tls === 'off' ? {} : { agent: 'certified' }),
  };
}

/** Why an application cannot have this name; null if it can. Consul's ACL rules match name prefixes. Pure. */
function nameConflict(
  { description }: AccessContext,
  { name: wanted }: AccessWanted,
  all: readonly ConsulApplication[],
): string | null {
  if (description.nodes.some(({ name }) => name.startsWith(wanted)))
    return 'A server’s name begins with this name, so the application could impersonate it: choose another one.';
  const near = all.find(
    ({ name }) => name !== wanted && (name.startsWith(wanted) || wanted.startsWith(name)),
  );
  return near === undefined
    ? null
    : `${near.name} has access already, and one of them could change services and locks of the other: choose a name with a different prefix.`;
}

function refused(because: string, next?: AccessRefused['next']): AccessRefused {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

/** Adapts an access context for Consul's access functions. */
export function placeOf({ description, reach, secrets, operators }: AccessContext): ConsulAccessPlace {
  return {
    servers: description.nodes.map(({ name }) => name),
    acl: async (server, token) =>
      consulAcl(await consulTransport(reach, server), token === undefined ? {} : { token }),
    version: async (server) => (await (await consulMember(reach, server)).agentSelf()).version,
    secrets,
    operators,
  };
}

async function isAsked({ servers: [first = ''], acl }: ConsulAccessPlace): Promise<boolean> {
  return (await acl(first)).asks();
}

/** The server properties that determine an application's files. */
interface ServerSeen {
  /** How agents connect to the server. */
  readonly called: Pick<Given, 'tls' | 'version'>;
  /** Whether the server issues agent certificates in exchange for tokens. If so, it also rejects requests without a token. */
  readonly certifies: boolean;
}

async function serverOf({ reach }: AccessContext, name: string): Promise<ServerSeen> {
  const self = await (await consulMember(reach, name)).agentSelf();
  return {
    called: { tls: consulAccess.agentTlsOf(consulAccess.rpcTlsOf(self)), version: self.version },
    certifies: self.settings['AutoEncryptAllowTLS'] === true,
  };
}

/**
 * Issues a client certificate and key. They grant access if no token is required; otherwise only the agent uses them. They expire, because Consul cannot
 * revoke certificates. Null if servers issue the agent's certificate.
 */
async function newPair(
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
interface Given extends Pick<AgentTold, 'tls' | 'token' | 'version'> {
  /** The application's key and certificate; null if the servers issue its agent's certificate. */
  readonly pair: string | null;
  readonly issuing: IssuingAuthority;
}

/** Builds the application's files for the HTTPS API and for its own agent. */
async function issued(
  { description, secrets }: AccessContext,
  application: ConsulApplication,
  { pair, issuing, ...given }: Given,
): Promise<AccessIssued> {
  const read = await secrets.read([gossipKeyName]);
  const addresses = description.nodes.map(({ serviceAddress }) => serviceAddress);
  const agent = consulAccess.agentConfiguration({
    ...given,
    ...(pair === null ? { certifiedBy: 'servers' } : {}),
    datacenter: description.environment,
    name: application.name,
    servers: addresses,
    gossipKey: read.get(gossipKeyName) ?? '',
  });
  const [key = '', ...certificate] = pair?.split(/(?=-----BEGIN CERTIFICATE)/) ?? [];
  return {
    kind: 'issued',
    grant: grantOf(application),
    files: {
      'ca.pem': issuing.trusted,
      ...(given.token === null ? {} : { token: given.token }),
      ...(pair === null ? {} : { 'cert.pem': certificate.join(''), 'key.pem': key }),
      'agent.json': `${JSON.stringify(agent, null, 2)}\n`,
    },
    addresses: addresses.map((address) => `https://${address}:${String(httpsPort)}`),
  };
}

function grantOf({ name, prefix, ends }: ConsulApplication): AccessGrant {
  const may = `read and write keys that begin with ${prefix}, and run agents, services and locks whose names begin with ${name}`;
  return { name, may, ends };
}
