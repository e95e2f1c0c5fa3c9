import { randomBytes } from 'node:crypto';
import type { AccessGrant, AccessWanted, ApplicationLogin, SecretStore } from '@moult/service';
import { z } from 'zod';
import type { Applications } from '../format/creation-applications.js';

/** An operator-only secret `login-NAME` records the permissions of this application's newest login. */
export const grantPrefix = 'login-';

/** The permissions of a login: a prefix, or rules in the language of the description's scripts. This is a stored format. */
export type Grant = { readonly prefix: string } | { readonly policy: string };

const grantSchema = z.union([z.object({ prefix: z.string() }), z.object({ policy: z.string() })]);

/** The name of a login that Moult has issued. */
const loginPattern = /^moult-([a-z][a-z0-9-]{0,39})-[0-9a-f]{8}$/;

/**
 * Generates the user name of a new login.
 *
 * Safety rule: it is never the application's name. That could be a privileged user of the service, or the name of a revoked login, whose
 * open connections would get the new permissions.
 */
export function generateLoginName(application: string): string {
  return `moult-${application}-${randomBytes(4).toString('hex')}`;
}

/** Finds Moult's logins in the output of the script `list`. Safety rule: other users are never revoked. Pure. */
export function parseLogins(output: string): readonly ApplicationLogin[] {
  return [...new Set(output.split('\n').map((line) => line.trim()))].flatMap((id) => {
    const [, application] = loginPattern.exec(id) ?? [];
    return application === undefined ? [] : [{ id, application }];
  });
}

/** Parses the record of a grant. Throws if it is invalid. Pure. */
export function parseGrant(record: string): Grant {
  return grantSchema.parse(JSON.parse(record));
}

/** Reads the records of all grants, by the names of their secrets. */
export async function readGrantRecords(operators: SecretStore): Promise<ReadonlyMap<string, string>> {
  const names = (await operators.list()).filter((name) => name.startsWith(grantPrefix));
  return names.length === 0 ? new Map() : operators.read(names);
}

/** Reads all grants, by application. */
export async function readGrants(operators: SecretStore): Promise<ReadonlyMap<string, Grant>> {
  const records = [...(await readGrantRecords(operators))];
  return new Map(records.map(([name, record]) => [name.slice(grantPrefix.length), parseGrant(record)]));
}

/** The permissions of a new login: the requested ones, or else those that the application has had, or else the default prefix. Pure. */
export function chooseGrant(
  applications: Applications,
  { name, prefix, policy, lostGrant, defaultPrefix }: AccessWanted,
  current: Grant | undefined,
): Grant {
  if (policy !== undefined) return { policy };
  if (prefix !== null) return { prefix };
  if (current !== undefined) return current;
  if (lostGrant !== undefined) return parseGrant(lostGrant);
  return { prefix: defaultPrefix ?? (applications.defaultPrefix ?? '{name}/').replaceAll('{name}', name) };
}

/** Describes a grant for `access issue` and `access list`. Pure. */
export function describeGrant({ may }: Applications, name: string, grant: Grant): AccessGrant {
  const text = 'prefix' in grant ? may.split('{prefix}').join(grant.prefix) : 'do what its policy allows';
  return { name, may: text, ends: null };
}

/** Warns of each other application whose prefix covers some of the same names. Pure. */
export function warnOfOverlaps(
  name: string,
  grant: Grant,
  grants: ReadonlyMap<string, Grant>,
): readonly string[] {
  if (!('prefix' in grant)) return [];
  return [...grants].flatMap(([other, theirs]) =>
    other !== name &&
    'prefix' in theirs &&
    (theirs.prefix.startsWith(grant.prefix) || grant.prefix.startsWith(theirs.prefix))
      ? [`The prefix ${grant.prefix} overlaps with the prefix ${theirs.prefix} of ${other}.`]
      : [],
  );
}
