import { randomUUID } from 'node:crypto';
import type { AccessContext, ApplicationLogin } from '@moult/service';
import { z } from 'zod';
import type { ConsulAccessPlace } from './demand-token.js';
import { applicationRules, policyNames } from './policies.js';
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
}

const kept = z.object({
  prefix: z.string().min(1),
  ends: z.iso.datetime().nullable(),
  agent: z.literal('certified').optional(),
  authority: z.string().optional(),
});

const begins = operatorSecretNames.application('');

/** Lists the access records of all applications. */
export async function listApplications(
  operators: Pick<AccessStore, 'list' | 'read'>,
): Promise<readonly ConsulApplication[]> {
  const names = (await operators.list()).filter((name) => name.startsWith(begins));
  const texts = await operators.read(names);
  return names.map((name) => {
    const read = kept.safeParse(JSON.parse(texts.get(name) ?? 'null'));
    if (read.success) return { name: name.slice(begins.length), ...read.data };
    throw new Error(
      `the access record of ${name.slice(begins.length)} cannot be read: ${z.prettifyError(read.error)}`,
    );
  });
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

/**
 * Creates an ACL token for an application and returns its secret, which Moult does not store. The previous token stays valid; older ones
 * are revoked.
 */
export async function issueToken(
  place: ConsulAccessPlace,
  application: ConsulApplication,
  recordRevocation?: AccessContext['recordRevocation'],
): Promise<string> {
  const acl = await managed(place);
  const policy = policyNames.application(application.name);
  // Store the record first, so that a token from an interrupted command is listed and can be revoked.
  await keepApplication(place.operators, application);
  await acl.setPolicy({ name: policy, rules: applicationRules(application) });
  const before = await listAccessors(place, application.name);
  const secret = randomUUID();
  await acl.makeToken({ policy, secret });
  const outdated = before.slice(1);
  if (outdated.length > 0) await recordRevocation?.(outdated);
  for (const accessor of outdated) await acl.deleteToken(accessor);
  return secret;
}

/** Revokes all of an application's tokens, and deletes its policy and its record. */
export async function endTokens(
  place: ConsulAccessPlace,
  name: string,
  recordRevocation?: AccessContext['recordRevocation'],
): Promise<void> {
  const acl = await managed(place);
  const accessors = await listAccessors(place, name);
  await recordRevocation?.(accessors);
  for (const accessor of accessors) await acl.deleteToken(accessor);
  await acl.deletePolicy(policyNames.application(name));
  await forgetApplication(place.operators, name);
}

/** Lists the accessors of an application's tokens, newest first. */
export async function listAccessors(place: ConsulAccessPlace, name: string): Promise<readonly string[]> {
  return (await (await managed(place)).tokens())
    .filter(({ description }) => description === policyNames.application(name))
    .toSorted((one, other) => other.made.localeCompare(one.made))
    .map(({ accessor }) => accessor);
}

/** Lists the tokens of all applications. As in every token that Moult creates, the description must be the name of the only policy. */
export async function listTokens(place: ConsulAccessPlace): Promise<readonly ApplicationLogin[]> {
  const policyPrefix = policyNames.application('');
  return (await (await managed(place)).tokens())
    .filter(
      ({ description, policies }) => description.startsWith(policyPrefix) && policies?.join() === description,
    )
    .map(({ accessor, description }) => ({
      id: accessor,
      application: description.slice(policyPrefix.length),
    }));
}

/** Deletes these tokens, if they exist. */
export async function revokeTokens(
  place: ConsulAccessPlace,
  tokens: readonly ApplicationLogin[],
): Promise<void> {
  const acl = await managed(place);
  for (const { id } of tokens) await acl.deleteToken(id);
}

/** The key prefix in an application's stored record. Throws if the record is damaged. Pure. */
export function readKeyPrefix(record: string): string {
  return kept.parse(JSON.parse(record)).prefix;
}

/** An ACL client with the initial management token. */
async function managed({ servers, acl, secrets }: ConsulAccessPlace): ReturnType<ConsulAccessPlace['acl']> {
  const [server = ''] = servers;
  const { first } = serverSecretNames;
  return acl(server, (await secrets.read([first])).get(first));
}
