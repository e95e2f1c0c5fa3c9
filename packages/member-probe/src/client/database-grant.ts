import type { AccessRefused, AccessWanted } from '@moult/service';

/** The stored grant of a login that can only read metrics. Other grants are the names of databases, which never begin with `$`. */
export const monitoringGrant = '$monitoring';

/**
 * Chooses an application's grant in a service that gives each application one database. `granted` is its current one, which stays until the
 * application's access is revoked. Pure.
 */
export function chooseDatabaseGrant(
  { name, prefix, monitoring, lostGrant }: AccessWanted,
  granted: string | undefined,
): string | AccessRefused {
  // Safety rule: a monitoring login that a restore has removed is issued as one again, and not as the owner of a database.
  const kept = granted ?? (lostGrant === monitoringGrant ? lostGrant : name);
  const grant = monitoring === true ? monitoringGrant : (prefix ?? kept);
  if (granted === undefined || granted === grant) return grant;
  const use = granted === monitoringGrant ? 'is a login for monitoring' : `uses the database ${granted}`;
  return {
    kind: 'refused',
    because: `${name} ${use}: revoke that access first.`,
    next: { command: 'access', args: `end ${name}` },
  };
}

/** The value of `--prefix` that repeats a grant. Null for a monitoring login. Pure. */
export function readDatabasePrefix(grant: string): string | null {
  return grant === monitoringGrant ? null : grant;
}
