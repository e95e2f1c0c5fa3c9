import { readAuthority } from '@moult/member-probe/internal/certificates';
import { type AccessContext, type AccessStep, type ApplicationAccess, poll } from '@moult/service';
import { listTokens, parseApplication, revokeTokens } from '../access/applications.js';
import { consulAccess } from '../access/consul-access.js';
import type { ConsulAccessPlace } from '../access/demand-token.js';
import { ConsulRefused } from '../client/refused.js';
import { placeOf } from './access-place.js';
import { describeGrant, issueAccess, noCertificatesMessage, refused } from './issue-access.js';
import { certifiesAgents, constrainMeshCa } from './mesh-ca.js';

const { servers, operators: own } = consulAccess.secretNames;

/** How long to wait for the ACL system (ms). It is ready a few seconds after the first leader election. */
const readyMs = 60_000;

/** Application access to Consul: by token if servers require one, otherwise by client certificate. */
export const accessToConsul: ApplicationAccess = {
  isAsked: (place) => requiresToken(placeOf(place)),
  issue: issueAccess,
  takesPolicy: true,
  takesMonitoring: true,
  list: async (operators) => (await consulAccess.list(operators)).map(describeGrant),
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
    if (await requiresToken(placeOf(place)))
      await consulAccess.endTokens(placeOf(place), name, place.recordRevocation);
    else if (known.ends !== null && Date.parse(known.ends) > place.now) {
      const because = `Consul requires no token here, so this certificate allows access to every key until ${known.ends.slice(0, 10)}. It can be revoked once ACLs are enabled.`;
      return refused(because, { command: 'access', args: 'enable' });
    } else await consulAccess.forget(place.operators, name);
    return {
      kind: 'ended',
      says: `Consul's API refuses ${name} from now on, but its instance still has the gossip key.`,
      steps: [...keySteps(place), ...(await listRpcSteps(place))],
    };
  },
  logins: {
    grantPrefix: own.application(''),
    readPrefix: (grant) => {
      const { prefix, policy } = parseApplication('an application', grant);
      return policy === undefined ? prefix : null;
    },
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
      const first = { ...place.reach, nodes: place.reach.nodes.slice(0, 1) };
      // Constrain the CA before any token exists with which an agent could request a certificate.
      if (await certifiesAgents(first)) await constrainMeshCa(place);
      return when === 'now' ? { ...answer, steps: await listRpcSteps(place) } : answer;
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
async function listRpcSteps({ secrets }: AccessContext): Promise<readonly AccessStep[]> {
  if ((await consulAccess.readRpcTls(secrets)) === 'require') return [];
  const says =
    'RPC does not require TLS yet, so an instance with the gossip key can join as a server. Require it';
  return [{ says, next: { command: 'renew-certificates', args: '--rpc-tls' } }];
}

async function requiresToken({ servers: [first = ''], acl }: ConsulAccessPlace): Promise<boolean> {
  return (await acl(first)).asks();
}
