import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';

/** What the catalog has under the name of an application's database. */
export interface ExistingNames {
  /** Whether a role of that name exists, and whether Moult created it as the owner of that database. */
  readonly role: 'missing' | 'moult' | 'other';
  /** The owner of the database. Null if it does not exist. */
  readonly owner: string | null;
}

/** ASCII only, so that the length is in bytes: PostgreSQL silently truncates a name after 63. A dot would collide with the names of logins. */
const validName = /^[A-Za-z][\w-]{0,62}$/;

/** The names of PostgreSQL's, Patroni's and Moult's own roles and databases, and keywords of GRANT and pg_hba.conf. */
const reservedName = /^(?:(?:postgres|replicator|replication|public|none|all|moult)$|pg_|template|moult_)/i;

/** Why an application cannot have a database of this name, or null. Pure. */
export function findNameProblem(database: string): string | null {
  if (!validName.test(database))
    return 'a name has up to 63 ASCII letters, digits, dashes and underscores, and begins with a letter';
  return reservedName.test(database) ? 'that name is reserved' : null;
}

/** Safety rule: a role or a database that Moult did not create is never given to an application. Returns the conflict, or null. Pure. */
export function findConflict(database: string, { role, owner }: ExistingNames): string | null {
  if (role === 'other') return `The role ${database} exists, and Moult did not create it`;
  if (owner === null || (owner === database && role === 'moult')) return null;
  return `The database ${database} exists, and belongs to the role ${owner}, not to one that Moult created for it`;
}

/** PostgreSQL's default for `scram_iterations`. The password is random, so more would add nothing. */
const iterations = 4_096;

/**
 * Builds the value that PostgreSQL stores for a password, so that no statement, and thus no log, has the password itself. The password
 * must be ASCII, which SASLprep leaves unchanged. https://www.postgresql.org/docs/current/catalog-pg-authid.html
 */
export function buildScramVerifier(password: string, salt: Buffer): string {
  const salted = pbkdf2Sync(password, salt, iterations, 32, 'sha256');
  const derive = (label: string): Buffer => createHmac('sha256', salted).update(label).digest();
  const storedKey = createHash('sha256').update(derive('Client Key')).digest('base64');
  const serverKey = derive('Server Key').toString('base64');
  return `SCRAM-SHA-256$${String(iterations)}:${salt.toString('base64')}$${storedKey}:${serverKey}`;
}
