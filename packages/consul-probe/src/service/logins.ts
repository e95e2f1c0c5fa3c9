import { runOnNode } from '@moult/member-probe/internal';
import {
  type AccessContext,
  type LoginResetContext,
  type LoginSupport,
  type StoredLogin,
  tryParseJson,
} from '@moult/service';
import { z } from 'zod';
import { apiPort, openConsulTransport } from '../access/consul-api.js';
import { agentRules, moultRules, operatorRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, serverSecretNames } from '../access/secrets.js';
import type { ConsulAcl } from '../client/acl.js';
import { consulClient } from '../client/client.js';
import { asConsul } from './as-consul.js';
import { placeOf } from './access-place.js';

/** One of Moult's tokens. Its user is the name of its policy. */
interface Token extends Omit<StoredLogin, 'isAccepted'> {
  readonly secret: string;
  /** The policy's rules; null for Consul's built-in policy. */
  readonly rules: string | null;
}

/** Tests Moult's ACL tokens, and creates deleted ones again. A rotation stores only tokens that already exist. */
export const consulLogins: LoginSupport = {
  list: async (context) =>
    (await readTokens(context)).map(({ user, parameter, neededFor, secret }) => ({
      user,
      parameter,
      neededFor,
      isAccepted: async (node) => (await (await placeOf(context).acl(node, secret)).ownAccessor()) !== null,
    })),
  reset: async (context) => {
    const tokens = await readTokens(context);
    const rejected = tokens.filter(({ user }) => context.users.includes(user));
    const writers: readonly string[] = [policyNames.management, policyNames.moult];
    const writer = tokens.find((one) => writers.includes(one.user) && !rejected.includes(one));
    if (writer === undefined) return createAfterBootstrap(context, rejected);
    return createTokens(await placeOf(context).acl(context.responding[0] ?? '', writer.secret), rejected);
  },
};

async function readTokens({ reach, secrets, operators }: AccessContext): Promise<readonly Token[]> {
  const { first, agent } = serverSecretNames;
  const { moult, operator } = operatorSecretNames;
  const own = await reach.operatorOnly?.();
  // The servers' tokens are stored before they exist in Consul, and Moult's own only afterwards.
  if (own?.has(moult) !== true) return [];
  const stored = new Map([...own, ...(await secrets.read([first, agent]))]);
  const rows = [
    [policyNames.management, secrets, first, null, ['restart']],
    [policyNames.agents, secrets, agent, agentRules(reach.nodes), ['restart']],
    [policyNames.moult, operators, moult, moultRules, ['health']],
    [policyNames.operator, operators, operator, operatorRules, []],
  ] as const;
  return rows.flatMap(([user, { path }, name, rules, neededFor]) => {
    const secret = stored.get(name);
    return secret === undefined ? [] : [{ user, parameter: `${path}/${name}`, neededFor, secret, rules }];
  });
}

async function createTokens(acl: ConsulAcl, tokens: readonly Token[]): Promise<void> {
  for (const { user: policy, rules, secret } of tokens) {
    if (rules !== null) await acl.setPolicy({ name: policy, rules });
    await acl.makeToken({ policy, secret });
  }
}

/**
 * Prints a new management token. Consul refuses a second bootstrap with an index, and allows one if the leader's data directory has that
 * index in a file. The file exists only for the duration of one local request, because any client could use it.
 */
// oxlint-disable-next-line typescript/no-inferrable-types -- isolatedDeclarations needs the type.
export const bootstrapScript: string = `file=/var/lib/moult/data/consul/acl-bootstrap-reset
bootstrap() { curl -sS -m 15 -X PUT http://127.0.0.1:${String(apiPort)}/v1/acl/bootstrap; }
trap '${asConsul} rm -f $file' EXIT
trap 'exit 1' HUP INT PIPE TERM
answer=$(bootstrap)
index=$(echo "$answer" | sed -n 's/.*reset index: \\([0-9]*\\).*/\\1/p')
if [ -n "$index" ]; then
  echo "$index" | ${asConsul} tee $file >/dev/null
  answer=$(bootstrap)
fi
case $answer in
*SecretID*) printf %s "$answer" ;;
*) echo "$answer" >&2 && exit 1 ;;
esac`;

const bootstrapped = z.object({ AccessorID: z.string(), SecretID: z.string() });

/** Creates the tokens with a temporary management token, because no stored one may do so. */
async function createAfterBootstrap(context: LoginResetContext, tokens: readonly Token[]): Promise<void> {
  const { reach, description, responding } = context;
  const address = await consulClient(await openConsulTransport(reach, responding[0] ?? '')).statusLeader();
  const leader = description.nodes.find(({ serviceAddress }) => address?.startsWith(`${serviceAddress}:`));
  if (leader === undefined) throw new Error('the servers have no leader');
  const temporary = bootstrapped.parse(tryParseJson(await runOnNode(reach, leader.name, bootstrapScript)));
  const acl = await placeOf(context).acl(leader.name, temporary.SecretID);
  await createTokens(acl, tokens);
  // Consul does not let a token delete itself.
  const management = tokens.find(({ user }) => user === policyNames.management);
  await (await placeOf(context).acl(leader.name, management?.secret)).deleteToken(temporary.AccessorID);
}
