import type { CallOptions } from '@moult/member-probe';
import type { AbsenceLimit } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { select } from '../client/facts.js';
import type { CqlMember } from '../client/member.js';
import { probeKeyspace, sentinelKeyspace } from '../client/schema.js';

const ownKeyspaces: ReadonlySet<string> = new Set([
  sentinelKeyspace,
  probeKeyspace,
  'system',
  'system_auth',
  'system_distributed',
  'system_schema',
  'system_traces',
]);

const tableRow = z.object({
  keyspace_name: z.string(),
  table_name: z.string(),
  gc_grace_seconds: z.number(),
});

/** Reads how long each of the users' tables keeps its tombstones, and with them its hints. */
export async function readGracePeriods(
  member: CqlMember,
  limits?: CallOptions,
): Promise<readonly AbsenceLimit[]> {
  const rows = await member.run(select('system_schema.tables', tableRow), limits);
  return rows
    .filter((row) => !ownKeyspaces.has(row.keyspace_name))
    .map((row) => ({
      name: `${row.keyspace_name}.${row.table_name}`,
      setting: 'gc_grace_seconds',
      limitMs: 1_000 * row.gc_grace_seconds,
    }))
    .toSorted((one, other) => one.name.localeCompare(other.name));
}
