import type { LoginEntry } from '@moult/aws/internal';
import type { ApplicationLogin } from '@moult/service';

/** What is known outside the data about a cluster's applications. */
export interface AccessRecords {
  /** The cluster's own journal of logins. */
  readonly entries: readonly LoginEntry[];
  /** The records of the current grants, by application. */
  readonly grants: ReadonlyMap<string, string>;
}

/** The ids of the revoked logins. One that was issued again is left out, because some services name a login after its application. Pure. */
export function listRevokedLogins(entries: readonly LoginEntry[]): readonly string[] {
  const revoked = new Set<string>();
  for (const entry of entries) {
    if (entry.kind === 'issued') revoked.delete(entry.login);
    if (entry.kind === 'revoked') for (const login of entry.logins) revoked.add(login);
  }
  return [...revoked];
}

/** The ids of an application's logins that were issued and not revoked, oldest first. Pure. */
export function listIssuedLogins(entries: readonly LoginEntry[], application: string): readonly string[] {
  const revoked = new Set(listRevokedLogins(entries));
  return entries.flatMap((entry) =>
    entry.kind === 'issued' && entry.application === application && !revoked.has(entry.login)
      ? [entry.login]
      : [],
  );
}

/**
 * The logins of applications that have no grant any more, which is all that remains of a revocation by an older Moult. A grant that a restore
 * has removed was not revoked. Pure.
 */
export function findUngrantedLogins(
  logins: readonly ApplicationLogin[],
  { entries, grants }: AccessRecords,
): readonly ApplicationLogin[] {
  return logins.filter(
    ({ application }) => !grants.has(application) && findLastEntry(entries, application)?.kind !== 'lost',
  );
}

/**
 * The applications whose newest login is not among the `valid` ones, apart from revoked ones and those that an earlier restore has named.
 * Without a grant, which `destroy --delete-data` deletes, an application counts only if its login is newer than `since` (ms). Pure.
 */
export function findLostApplications(
  valid: readonly ApplicationLogin[],
  { entries, grants }: AccessRecords,
  since: number,
): readonly string[] {
  const isLost = (application: string): boolean => {
    const last = findLastEntry(entries, application);
    const own = valid.filter((login) => login.application === application);
    if (last?.kind === 'revoked') {
      // A rotation revokes only the earlier logins.
      const newest = listIssuedLogins(entries, application).at(-1);
      return grants.has(application) && newest !== undefined && !own.some(({ id }) => id === newest);
    }
    if (last?.kind !== 'issued') return grants.has(application) && own.length === 0;
    const isInUse = grants.has(application) || Date.parse(last.at) > since;
    return isInUse && !own.some(({ id }) => id === last.login);
  };
  const known = new Set([...grants.keys(), ...entries.map(({ application }) => application)]);
  return [...known].filter(isLost).toSorted();
}

/** The newest entry about an application. Pure. */
export function findLastEntry(entries: readonly LoginEntry[], application: string): LoginEntry | undefined {
  return entries.findLast((entry) => entry.application === application);
}
