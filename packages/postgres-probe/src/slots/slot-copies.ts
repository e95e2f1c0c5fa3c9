import type { CallOptions } from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { readLogicalSlots } from '../client/logical-slots.js';
import { resolveDatabaseAccess } from '../client/member.js';
import { PostgresRefused } from '../client/refusal.js';
import { runInSession, type Session } from '../client/session.js';
import { slotName } from '../health/judge-member.js';
import type { DecodingFiles } from './judge-copy.js';
import type { SlotCopies } from './slot-keeper.js';
import { ensureStopHook } from './stop-hook.js';

/** The deadline of a query (ms), unless the call has its own. */
const queryMs = 10_000;

/** The SQLSTATEs for a slot that Patroni is advancing or has replaced, or whose WAL is missing. The next attempt sees the result. */
const passingStates: readonly string[] = ['55006', '55000', '42704', '58P01'];

const filesQuery = `select (coalesce(pg_last_wal_replay_lsn(), '0/0') - '0/0')::float8 as position,
  (select setting::float8 from pg_settings where name = 'wal_segment_size') as "segmentBytes",
  array(select pg_ls_dir('pg_wal')) as wal, array(select pg_ls_dir('pg_logical/snapshots')) as snapshots,
  (select catalog_xmin::text::float8 from pg_replication_slots where slot_name = $1) as "protectedXmin"`;

const filesSchema = z.object({
  position: z.number(),
  segmentBytes: z.number(),
  wal: z.array(z.string()),
  snapshots: z.array(z.string()),
  protectedXmin: z.number().nullable(),
});

/** Safety rule: these statements do nothing on a primary, whose slot is the original. */
const onStandby = 'from pg_replication_slots where slot_name = $1 and pg_is_in_recovery()';

/** Reaches the copies of logical slots as the superuser. */
export function openSlotCopies(connection: ClusterConnection): SlotCopies {
  const inMember = async <Value>(
    { node, database }: { readonly node: string; readonly database?: string },
    limits: CallOptions,
    work: (session: Session) => Promise<Value>,
  ): Promise<Value> => {
    const access = await resolveDatabaseAccess(connection, node);
    const asked = { member: node, question: 'PostgreSQL, logical slots' };
    const options = { deadlineMs: queryMs, ...limits, asked };
    return runInSession({ ...access, database: database ?? access.database }, options, async (session) => {
      // Safety rule: a database's owner can set its `search_path`, and so replace a function that the superuser calls.
      await session.query('set search_path = pg_catalog');
      return work(session);
    });
  };
  const changeCopy =
    (call: string): SlotCopies['drop'] =>
    async (node, { name, database }, limits) => {
      await inMember({ node, database }, limits, ({ query }) =>
        query(`select ${call} ${onStandby}`, [name]),
      ).catch((error: unknown) => {
        if (!(error instanceof PostgresRefused && passingStates.includes(error.code))) throw error;
      });
    };
  return {
    // Patroni's configuration of an adopted cluster is its owner's, so the plan warns of a missing hook instead.
    prepareStop: (node, limits) =>
      connection.adopted === undefined ? ensureStopHook(connection, node, limits) : Promise.resolve(),
    read: async ({ from, to }, limits) => {
      const { protectedXmin, ...primary } = await inMember({ node: from }, limits, (one) =>
        readFiles(one, to),
      );
      return {
        primary,
        protectedXmin,
        standby: await inMember({ node: to }, limits, (one) => readFiles(one, to)),
      };
    },
    decode: changeCopy('pg_replication_slot_advance(slot_name, confirmed_flush_lsn)'),
    drop: changeCopy('pg_drop_replication_slot(slot_name)'),
  };
}

async function readFiles(
  session: Session,
  successor: string,
): Promise<DecodingFiles & { readonly protectedXmin: number | null }> {
  const slots = await readLogicalSlots(session);
  const [row] = await session.query(filesQuery, [slotName(successor)]);
  return { ...slots, ...filesSchema.parse(row) };
}
