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
import type { ConsulApplication } from '../access/applications.js';
import { ConsulRefused } from '../client/refused.js';
import type { IssuingAuthority } from '../access/replace-authority.js';
import { readAuthority } from '@moult/member-probe/certificates';
import { limitAgentAuthority } from './agent-authority.js';
import { consulTransport, consulMember } from '../access/consul-api.js';
import { leewayMs } from './server-certificates.js';

const { servers, operators: own } = consulAccess.secretNames;

/** Where clients come to, on the service address. */
const httpsPort = 8501;

const dayMs = 86_400_000;

/** Access control is ready some seconds after the first leader is (ms). */
const readyMs = 60_000;

/** Access to Consul: by a token where servers ask for one, else by a certificate. */
export const accessToConsul: ApplicationAccess = {
  isAsked: (place) => isAsked(placeOf(place)),
  issue: async (place, wanted) => {
    const { description, secrets, operators } = place;
    const all = await consulAccess.list(operators);
    const unfit = whyNot(place, wanted, all);
    if (unfit !== null) return refused(unfit);
    if (!(await secrets.list()).includes(servers.authority))
      return refused(withoutCertificates, { command: 'upgrade' });
    const [first = ''] = description.nodes.map(({ name }) => name);
    const server = await serverOf(place, first);
    const uncertified = server.certifies ? await whyNotCertified(place, wanted, first) : null;
    if (uncertified !== null) return refused(uncertified);
    const issuing = await consulAccess.issuingAuthority(place);
    const application = { ...applicationOf(place, wanted, { all, server }), authority: issuing.name };
    const pair = await newPair(place, application, issuing);
    if (!(await (await placeOf(place).acl(first)).isOn())) {
      await consulAccess.keep(operators, application);
      return issued(place, application, { ...server.called, token: null, pair, issuing });
    }
    const token = await consulAccess.issueToken(placeOf(place), application);
    return issued(place, application, { ...server.called, token, pair, issuing });
  },
  list: async (operators) => (await consulAccess.list(operators)).map(grantOf),
  membersEnd: async (operators) => {
    if (!(await operators.list()).includes(own.authority)) return null;
    const signing = (await operators.read([own.authority])).get(own.authority) ?? '';
    // Certificates of servers are made with it or after it, and renewed with it.
    return (await readAuthority(signing)).notAfter.toISOString();
  },
  end: async (place, name) => {
    const known = (await consulAccess.list(place.operators)).find((one) => one.name === name);
    if (known === undefined)
      return refused('Nothing was issued under this name.', { command: 'access', args: 'list' });
    if (await isAsked(placeOf(place))) await consulAccess.endTokens(placeOf(place), name);
    else if (known.ends !== null && Date.parse(known.ends) > place.now) {
      const because = `Consul requires no token here, so this certificate opens every key until ${known.ends.slice(0, 10)}. It can be ended once servers ask for a token.`;
      return refused(because, { command: 'access', args: 'enable' });
    } else await consulAccess.forget(place.operators, name);
    return {
      kind: 'ended',
      says: `Consul's API refuses ${name} from now on, but its machine still has the gossip key.`,
      steps: [...keySteps(place), ...(await rpcSteps(place))],
    };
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
        `While servers begin to ask for tokens, Consul ${answer.version} refuses everybody who has none, and Moult as well. It needs 1.15 or later: upgrade it first, or create a new cluster.`,
        { command: 'status' },
      );
    if (answer.kind !== 'not-read') {
      const [first = ''] = place.reach.nodes;
      // Before anybody has a token with which an agent could be certified.
      if ((await serverOf(place, first)).certifies) await limitAgentAuthority(place, first);
      return when === 'now' ? { ...answer, steps: await rpcSteps(place) } : answer;
    }
    if (!(await place.secrets.list()).includes(servers.authority))
      return refused(withoutCertificates, { command: 'upgrade' });
    return refused(
      `Servers read what has changed when they start, and allow requests without a token until then: ${answer.servers.join(', ')} have to be replaced once. Then type this command again.`,
      { command: 'renew-certificates', args: '--reread' },
    );
  },
};

/** A machine that may still connect would receive the next key, too. */
function keySteps({ description: { clients } }: AccessContext): readonly AccessStep[] {
  const group = clients === undefined ? '' : ` ${clients.securityGroupId}`;
  return [
    { says: `First take the security group${group} off that machine, or it receives the next key, too.` },
    { says: 'Then renew the gossip key', next: { command: 'renew-certificates' } },
  ];
}

/** Safety rule: a token keeps nobody from joining as a server, whose machine may have the gossip key. TLS for RPC does. */
async function rpcSteps({ secrets }: AccessContext): Promise<readonly AccessStep[]> {
  if ((await consulAccess.readRpcTls(secrets)) === 'require') return [];
  const says =
    'RPC does not require TLS yet, so a machine with the gossip key can join as a server. Require it';
  return [{ says, next: { command: 'renew-certificates', args: '--rpc-tls' } }];
}

const withoutCertificates =
  'The servers of this cluster have no certificate towards clients: they get one with infra-v3.';

const withoutEnd = 'A token of Consul does not end by itself: leave --days out, and end it with access end.';

/** Safety rule: with its token an application would get a certificate by which servers take its machine for one of them. */
const signsForServers = (environment: string): string =>
  `Somebody has configured an authority for Consul's service mesh that may certify an application's agent as a server. Configure one whose certificate excludes names below ${environment}.consul (X.509 name constraints), then type this command again.`;

/** Why servers must not certify an application's agent, in words; null: they may, as long as its token is good. */
async function whyNotCertified(
  place: AccessContext,
  { daysSaid }: AccessWanted,
  server: string,
): Promise<string | null> {
  if (daysSaid === true) return withoutEnd;
  const limits = await limitAgentAuthority(place, server);
  return limits === 'foreign' ? signsForServers(place.description.environment) : null;
}

/** What an application will have. Where servers certify agents, a token is all that it needs, and that does not end by itself. Pure. */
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

/** Why an application cannot have this name, in words; null: it can. Consul's rules go by the beginning of names. Pure. */
function whyNot(
  { description }: AccessContext,
  { name: wanted }: AccessWanted,
  all: readonly ConsulApplication[],
): string | null {
  if (description.nodes.some(({ name }) => name.startsWith(wanted)))
    return 'Servers have names that begin so, and the application could take their places: choose another one.';
  const near = all.find(
    ({ name }) => name !== wanted && (name.startsWith(wanted) || wanted.startsWith(name)),
  );
  return near === undefined
    ? null
    : `${near.name} has access already, and one of them could change services and locks of the other: choose a name that begins otherwise.`;
}

function refused(because: string, next?: AccessRefused['next']): AccessRefused {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

/** The cluster as access to Consul needs it. */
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

/** What of a server decides what an application needs. */
interface ServerSeen {
  /** How agents are to call it. */
  readonly called: Pick<Given, 'tls' | 'version'>;
  /** It gives agents certificates for their tokens: then it also refuses whoever has none. */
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
 * It lets in whoever has no token where none is asked for. Where one is, it is for the agent alone. Consul knows no revocation, so it ends.
 * Null: servers certify the agent.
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

/** What an application was given, and how its agent is to call servers. */
interface Given extends Pick<AgentTold, 'tls' | 'token' | 'version'> {
  /** Null: servers certify its agent. */
  readonly pair: string | null;
  readonly issuing: IssuingAuthority;
}

/** Everything that the application needs: for the API by TLS, and for an agent of its own. */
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
