import { randomUUID } from 'node:crypto';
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
export async function issueToken(place: ConsulAccessPlace, application: ConsulApplication): Promise<string> {
  const acl = await managed(place);
  const policy = policyNames.application(application.name);
  // Store the record first, so that a token from an interrupted command is listed and can be revoked.
  await keepApplication(place.operators, application);
  await acl.setPolicy({ name: policy, rules: applicationRules(application) });
  const before = (await acl.tokens())
    .filter(({ description }) => description === policy)
    .toSorted((one, other) => other.made.localeCompare(one.made));
  const secret = randomUUID();
  await acl.makeToken({ policy, secret });
  for (const { accessor } of before.slice(1)) await acl.deleteToken(accessor);
  return secret;
}

/** Revokes all of an application's tokens, and deletes its policy and its record. */
export async function endTokens(place: ConsulAccessPlace, name: string): Promise<void> {
  const acl = await managed(place);
  const policy = policyNames.application(name);
  for (const { accessor, description } of await acl.tokens())
    if (description === policy) await acl.deleteToken(accessor);
  await acl.deletePolicy(policy);
  await forgetApplication(place.operators, name);
}

/** An ACL client with the initial management token. */
async function managed({ servers, acl, secrets }: ConsulAccessPlace): ReturnType<ConsulAccessPlace['acl']> {
  const [server = ''] = servers;
  const { first } = serverSecretNames;
  return acl(server, (await secrets.read([first])).get(first));
}
