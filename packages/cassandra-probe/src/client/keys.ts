import type { ClusterConnection, KeyValueClient } from '@moult/service';
import { z } from 'zod';
import { memberOf } from './connect.js';
import { anyRow, levels } from './member.js';
import { ensureOwnSchema, mixedVersions, probeKeyspace } from './schema.js';

const table = `${probeKeyspace}.keys`;

/** Writes at QUORUM through one member. It reads at ONE, which is the member's own copy if it is a replica of the key. */
export async function openKeyValue(connection: ClusterConnection, node: string): Promise<KeyValueClient> {
  if (!(await ensureOwnSchema(connection, node))) throw new Error(mixedVersions);
  const member = memberOf(connection, node);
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
