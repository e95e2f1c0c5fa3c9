import { randomUUID } from 'node:crypto';
import type { AccessContext, ApplicationLogin } from '@moult/service';
import { z } from 'zod';
import type { ConsulAcl } from '../client/acl.js';
import type { ConsulAccessPlace } from './demand-token.js';
import { applicationAgentRules, applicationRules, policyNames } from './policies.js';
import { type AccessStore, operatorSecretNames, serverSecretNames } from './secrets.js';

/** The record of an application's access, stored for operators. It contains no secret. */
export interface ConsulApplication {
  readonly name: string;
  /** The key prefix that the application may read and write if ACLs are enabled. */
  readonly prefix: string;
  /** The expiry of the application's latest certificate (ISO 8601), or null if it has only a token, which does not expire. */
  readonly ends: string | null;
  /** Set if the application's Consul agent has a certificate and is configured to use TLS for RPC. */
  readonly agent?: 'certified' | undefined;
  /** The `IssuingAuthority.name` of the CA that signed the application's certificate. Older records omit it. */
  readonly authority?: string | undefined;
  /** Set if its agents have a token of their own. In older records, they use the application's. */
  readonly agentToken?: 'separate' | undefined;
  /** The application's own ACL rules, which replace those for `prefix`. */
  readonly policy?: string | undefined;
}

/** The tokens of one `access issue`. */
export interface IssuedTokens {
  readonly application: Token;
  /** Absent if the agents use the application's token. */
  readonly agent?: Token;
}

interface Token {
  readonly accessor: string;
  readonly secret: string;
}

const kept = z.object({
  prefix: z.string().min(1),
  ends: z.iso.datetime().nullable(),
  agent: z.literal('certified').optional(),
  authority: z.string().optional(),
  agentToken: z.literal('separate').optional(),
  policy: z.string().optional(),
});

const begins = operatorSecretNames.application('');

/** Lists the access records of all applications. */
export async function listApplications(
  operators: Pick<AccessStore, 'list' | 'read'>,
): Promise<readonly ConsulApplication[]> {
  const names = (await operators.list()).filter((name) => name.startsWith(begins));
  const texts = await operators.read(names);
  return names.map((name) => parseApplication(name.slice(begins.length), texts.get(name) ?? 'null'));
}

/** Stores an application's access record. */
export async function keepApplication(
  operators: AccessStore,
  { name, ...rest }: ConsulApplication,
): Promise<void> {
  await operators.replace(operatorSecretNames.application(name), JSON.stringify(rest));
}

/** Deletes an application's access record. */
export async function forgetApplication(operators: AccessStore, name: string): Promise<void> {
  await operators.delete([operatorSecretNames.application(name)]);
}

/** The options of {@link issueTokens}. */
interface IssueOptions {
  readonly recordRevocation?: AccessContext['recordRevocation'] | undefined;
  /** Returns the newest tokens if there are any, so that none is revoked. */
  readonly reuses?: boolean;
}

/**
 * Creates the tokens of an application and of its agents, and returns their secrets, which Moult does not store. The previous ones stay valid; older ones are revoked. Rejects with
 * `ConsulRefused`, and changes nothing, if Consul does not accept the application's rules.
 */
export async function issueTokens(
  place: ConsulAccessPlace,
  application: ConsulApplication,
  { recordRevocation, reuses = false }: IssueOptions = {},
): Promise<IssuedTokens> {
  const { name, policy: rules = applicationRules(application), agentToken } = application;
  const acl = await openManagementClient(place);
  const issue = async (policy: string): Promise<Token> => {
    const [newest, ...outdated] = await listAccessors(acl, policy);
    if (reuses && newest !== undefined) return { accessor: newest, secret: await acl.secretOf(newest) };
    const secret = randomUUID();
    await acl.makeToken({ policy, secret });
    if (outdated.length > 0) await recordRevocation?.(outdated);
    for (const accessor of outdated) await acl.deleteToken(accessor);
    const accessor = await (await place.acl(place.servers[0] ?? '', secret)).ownAccessor();
    if (accessor === null) throw new Error(`the new token of ${name} was deleted at once`);
    return { accessor, secret };
  };
  const [own, agents] = [policyNames.application(name), policyNames.applicationAgent(name)];
  await acl.setPolicy({ name: own, rules });
  // Store the record before any token, so that one from an interrupted command is listed and can be revoked.
  await keepApplication(place.operators, application);
  if (agentToken === undefined) return { application: await issue(own) };
  await acl.setPolicy({ name: agents, rules: applicationAgentRules(name) });
  return { agent: await issue(agents), application: await issue(own) };
}

/** Revokes all tokens of an application and of its agents, and deletes their policies and the record. */
export async function endTokens(
  place: ConsulAccessPlace,
  name: string,
  recordRevocation?: AccessContext['recordRevocation'],
): Promise<void> {
  const acl = await openManagementClient(place);
  const policies = [policyNames.application(name), policyNames.applicationAgent(name)];
  const accessors = (await Promise.all(policies.map((policy) => listAccessors(acl, policy)))).flat();
  await recordRevocation?.(accessors);
  for (const accessor of accessors) await acl.deleteToken(accessor);
  for (const policy of policies) await acl.deletePolicy(policy);
  await forgetApplication(place.operators, name);
}

/** Lists the accessors of the tokens that Moult has created for a policy, newest first. */
async function listAccessors(acl: ConsulAcl, policy: string): Promise<readonly string[]> {
  return (await acl.tokens())
    .filter(({ description }) => description === policy)
    .toSorted((one, other) => other.made.localeCompare(one.made))
    .map(({ accessor }) => accessor);
}

/**
 * Lists the tokens of all applications and their agents. As in every token that Moult creates, the description must be the name of the only
 * policy.
 */
export async function listTokens(place: ConsulAccessPlace): Promise<readonly ApplicationLogin[]> {
  const prefixes = [policyNames.application(''), policyNames.applicationAgent('')];
  return (await (await openManagementClient(place)).tokens()).flatMap(
    ({ accessor, description, policies }) => {
      const prefix = prefixes.find((one) => description.startsWith(one));
      if (prefix === undefined || policies?.join() !== description) return [];
      return [{ id: accessor, application: description.slice(prefix.length) }];
    },
  );
}

/** Deletes these tokens, if they exist. */
export async function revokeTokens(
  place: ConsulAccessPlace,
  tokens: readonly ApplicationLogin[],
): Promise<void> {
  const acl = await openManagementClient(place);
  for (const { id } of tokens) await acl.deleteToken(id);
}

/** Parses an application's stored record. Throws if it is damaged. Pure. */
export function parseApplication(name: string, record: string): ConsulApplication {
  const read = kept.safeParse(JSON.parse(record));
  if (read.success) return { name, ...read.data };
  throw new Error(`the access record of ${name} cannot be read: ${z.prettifyError(read.error)}`);
}

/** An ACL client with the initial management token. */
async function openManagementClient({
  servers,
  acl,
  secrets,
}: ConsulAccessPlace): ReturnType<ConsulAccessPlace['acl']> {
  const [server = ''] = servers;
  const { first } = serverSecretNames;
  return acl(server, (await secrets.read([first])).get(first));
}
