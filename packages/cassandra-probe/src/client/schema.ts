import type { CallOptions } from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { memberOf } from './connect.js';
import { select } from './facts.js';
import { anyRow, type CqlMember } from './member.js';

/** Three replicas in each data centre, in different racks where possible. */
export const replication = "{'class': 'NetworkTopologyStrategy', 'replication_factor': 3}";

/** The keyspace of the sentinels, the marker rows that prove a node kept its data. It has one replica, so each row is on one node only. */
export const sentinelKeyspace = 'moult';

/** The keyspace for Moult's test writes, which the write probe and the smoke test make. */
export const probeKeyspace = 'moult_probe';

/** Creates Moult's two tables. */
export const ownSchema: readonly string[] = [
  `CREATE KEYSPACE IF NOT EXISTS ${sentinelKeyspace} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}`,
  `CREATE TABLE IF NOT EXISTS ${sentinelKeyspace}.sentinels (key text PRIMARY KEY, plan text)`,
  `CREATE KEYSPACE IF NOT EXISTS ${probeKeyspace} WITH replication = ${replication}`,
  `CREATE TABLE IF NOT EXISTS ${probeKeyspace}.keys (key text PRIMARY KEY, value text)`,
];

/** Runs statements in order. Messages show only their first two words, because a statement may contain a password. */
export async function runAll(
  member: CqlMember,
  statements: readonly string[],
  limits?: CallOptions,
): Promise<void> {
  for (const cql of statements)
    await member.run({ name: cql.split(' ', 2).join(' '), cql, row: anyRow }, limits);
}

/** The error message for a schema change in a cluster of mixed major versions. */
export const mixedVersions = 'the schema cannot be changed while the members run different major versions';

/**
 * Whether the schema may be changed now. Safety rule: members of different major versions do not exchange schema changes, so a change would
 * reach only some of them.
 */
export async function mayChangeSchema(member: CqlMember): Promise<boolean> {
  const row = z.object({ release_version: z.string().nullable() });
  const rows = await Promise.all(
    ['system.local', 'system.peers_v2'].map((table) => member.run(select(table, row))),
  );
  return new Set(rows.flat().flatMap((one) => one.release_version?.split('.')[0] ?? [])).size === 1;
}

const creations = new WeakMap<ClusterConnection, Promise<boolean>>();

/**
 * Creates Moult's tables in an adopted cluster, unless they exist. Resolves to false if the schema must not be changed now. Calls share one
 * attempt, because concurrent `CREATE TABLE` statements can give a table two ids.
 */
export function ensureOwnSchema(connection: ClusterConnection, node: string): Promise<boolean> {
  if (connection.adopted === undefined) return Promise.resolve(true);
  const attempt =
    creations.get(connection) ??
    createOwnSchema(memberOf(connection, node)).catch((error: unknown) => {
      creations.delete(connection);
      throw error;
    });
  creations.set(connection, attempt);
  return attempt;
}

async function createOwnSchema(member: CqlMember): Promise<boolean> {
  const where = `WHERE keyspace_name IN ('${sentinelKeyspace}', '${probeKeyspace}')`;
  const tables = await member.run(
    select('system_schema.tables', z.object({ table_name: z.string() }), where),
  );
  if (tables.length >= 2) return true;
  if (!(await mayChangeSchema(member))) return false;
  await runAll(member, ownSchema);
  return true;
}
