import type { KeyValueClient } from '@moult/service';
import { z } from 'zod';
import { anyRow, type CqlMember, levels } from './member.js';

/** One replica in each zone. */
export const replication = "{'class': 'NetworkTopologyStrategy', 'dc1': 3}";

/** The keyspace of the write probe and the smoke test. */
export const probeKeyspace = 'moult_probe';

const table = `${probeKeyspace}.keys`;

/** Creates their table. */
export const probeSchema: readonly string[] = [
  `CREATE KEYSPACE IF NOT EXISTS ${probeKeyspace} WITH replication = ${replication}`,
  `CREATE TABLE IF NOT EXISTS ${table} (key text PRIMARY KEY, value text)`,
];

/** Writes at QUORUM through one member. It reads at ONE, which is the member's own copy if it is a replica of the key. */
export function keyValueOf(member: CqlMember): KeyValueClient {
  const change = { name: table, level: levels.quorum, row: anyRow };
  const read = {
    name: table,
    cql: `SELECT value FROM ${table} WHERE key = ?`,
    row: z.object({ value: z.string() }),
  };
  return {
    write: async (key, value, limits) => {
      await member.run(
        { ...change, cql: `INSERT INTO ${table} (key, value) VALUES (?, ?)`, values: [key, value] },
        limits,
      );
    },
    delete: async (key, limits) => {
      await member.run({ ...change, cql: `DELETE FROM ${table} WHERE key = ?`, values: [key] }, limits);
    },
    missing: async (values) => {
      const missing: string[] = [];
      for (const [key, value] of values) {
        const [found] = await member.run({ ...read, values: [key] });
        if (found?.value !== value) missing.push(key);
      }
      return missing;
    },
  };
}
