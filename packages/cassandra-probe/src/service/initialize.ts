import { readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { memberOf, createNodeNamer, type Role, secretNames } from '../client/connect.js';
import { readIdentity } from '../client/facts.js';
import { type CqlMember, literal } from '../client/member.js';
import { codes, hasCode } from '../client/refusal.js';
import { readRing } from '../client/ring.js';
import { ownSchema, probeKeyspace, replication, runAll, sentinelKeyspace } from '../client/schema.js';
import { setSchedule } from '../data-repair/schedule.js';

/** The privileges of the role `moult`. They do not include reading the applications' data. */
const privileges = [
  'SELECT ON KEYSPACE system_views',
  'SELECT ON KEYSPACE system_traces',
  ...[sentinelKeyspace, probeKeyspace].flatMap((name) => [
    `SELECT ON KEYSPACE ${name}`,
    `MODIFY ON KEYSPACE ${name}`,
  ]),
];

/**
 * Replaces the default superuser with Moult's roles, and switches scheduled data repairs on. Safe to repeat after an interruption; changes
 * nothing once `moult` can log in.
 */
export async function initialize(connection: ClusterConnection): Promise<void> {
  const [node = ''] = connection.nodes;
  if (await canLogIn(memberOf(connection, node))) return;
  const admin = memberOf(connection, node, 'admin');
  if (!(await canLogIn(admin))) {
    const superuser = memberOf(connection, node, 'default');
    await requireWholeRing(connection, superuser);
    await runAll(superuser, [
      `ALTER KEYSPACE system_auth WITH replication = ${replication}`,
      `CREATE ROLE IF NOT EXISTS admin WITH SUPERUSER = true AND LOGIN = true AND PASSWORD = ${await quotePassword(connection, 'admin')}`,
    ]);
  }
  await runAll(admin, [
    'ALTER ROLE cassandra WITH SUPERUSER = false AND LOGIN = false',
    // Keep Cassandra's default replication for `system_traces`, which Moult reads to test whether peers are up. With three replicas on
    // three nodes, one failed peer would fail every such read.
    "ALTER KEYSPACE system_traces WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
    ...ownSchema,
  ]);
  await setSchedule(connection, connection.nodes, true);
  await createOwnRole(connection, admin);
}

/** Creates the role `moult`, or gives the existing one its privileges and its stored password. */
export async function createOwnRole(connection: ClusterConnection, admin: CqlMember): Promise<void> {
  await runAll(admin, [
    'CREATE ROLE IF NOT EXISTS moult',
    ...privileges.map((privilege) => `GRANT ${privilege} TO moult`),
    // Enable the login of the role `moult` last, because the members count as healthy as soon as it can log in.
    `ALTER ROLE moult WITH LOGIN = true AND PASSWORD = ${await quotePassword(connection, 'moult')}`,
  ]);
}

async function quotePassword(connection: ClusterConnection, role: Role): Promise<string> {
  return literal(await readSecret(connection, secretNames.password(role)));
}

/** Whether a client's login is accepted. Rejects if that is unknown. */
export async function canLogIn(member: CqlMember): Promise<boolean> {
  try {
    await runAll(member, ['SELECT key FROM system.local']);
    return true;
  } catch (error) {
    if (hasCode(error, codes.badCredentials)) return false;
    throw error;
  }
}

/**
 * Rejects unless all nodes have joined the ring. New nodes join without streaming data, so a database role created before then could end up
 * stored only on nodes that are no longer its replicas.
 */
async function requireWholeRing(connection: ClusterConnection, member: CqlMember): Promise<void> {
  const nameOf = await createNodeNamer(connection);
  const { entries } = await readRing(member, await readIdentity(member, nameOf), nameOf);
  const missing = connection.nodes.filter((name) => !entries.some(({ node }) => node === name));
  if (missing.length > 0) throw new Error(`these nodes have not joined the ring yet: ${missing.join(', ')}`);
}
