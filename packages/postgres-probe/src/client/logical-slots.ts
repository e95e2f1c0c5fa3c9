import { z } from 'zod';
import type { Session } from './session.js';

/** A logical replication slot on one member. On a standby, it is Patroni's copy of the primary's. Positions are in bytes of WAL. */
export interface LogicalSlot {
  readonly name: string;
  readonly database: string;
  readonly plugin: string;
  /** True once the member has removed WAL or catalog rows that the slot needs. */
  readonly isInvalid: boolean;
  /** The position at which decoding restarts. Null for an invalid slot. */
  readonly restart: number | null;
  /** The position that the consumer has confirmed. Null while the slot is being created. */
  readonly confirmed: number | null;
  /** The oldest transaction whose catalog rows the slot needs. */
  readonly catalogXmin: number | null;
  /** How much more WAL may be written before the slot is invalidated. Null without a limit. */
  readonly safeBytes: number | null;
}

/** A member's logical slots, and what they depend on. */
export interface MemberSlots {
  readonly slots: readonly LogicalSlot[];
  /** `hot_standby_feedback`, without which the primary removes catalog rows that a copy needs. */
  readonly sendsFeedback: boolean;
  /** Whether the image has the program that fetches the WAL of a copy from the primary. */
  readonly fetchesFiles: boolean;
  /** The rate at which a primary has filled its last WAL files. Null on a standby, and before the first file is full. */
  readonly walBytesPerSecond?: number | null;
}

const position = z.number().nullable();

const memberSlots: z.ZodType<MemberSlots> = z.object({
  slots: z.array(
    z.object({
      name: z.string(),
      database: z.string(),
      plugin: z.string(),
      isInvalid: z.boolean(),
      restart: position,
      confirmed: position,
      catalogXmin: position,
      safeBytes: position,
    }),
  ),
  sendsFeedback: z.boolean(),
  fetchesFiles: z.boolean(),
  walBytesPerSecond: z.number().nullable().exactOptional(),
});

/**
 * `conflicting` exists since PostgreSQL 16 and `invalidation_reason` since 17, so they are read from the row's JSON. The rate covers up to
 * 60 files, which are an hour of an archiving cluster with few writes. It counts the current file as full, and so errs on the high side.
 */
const slotsQuery = `select current_setting('hot_standby_feedback')::boolean as "sendsFeedback",
  (pg_stat_file('/usr/lib/moult/fetch-slot-files', true)).size is not null as "fetchesFiles",
  case when not pg_is_in_recovery() then (select (sum(size) / greatest(extract(epoch from now() - min(modification)), 1))::float8
    from (select size, modification from pg_ls_waldir()
      where name ~ '^[0-9A-F]{24}$' and name collate "C" < pg_walfile_name(pg_current_wal_lsn())
      order by name collate "C" desc limit 60) recent) end as "walBytesPerSecond",
  (select coalesce(json_agg(json_build_object('name', slot_name, 'database', coalesce(database, ''), 'plugin', plugin,
      'isInvalid', coalesce(wal_status = 'lost' or to_jsonb(slot) ->> 'conflicting' = 'true'
        or to_jsonb(slot) ->> 'invalidation_reason' is not null, false),
      'restart', restart_lsn - '0/0', 'confirmed', confirmed_flush_lsn - '0/0',
      'catalogXmin', catalog_xmin::text::bigint, 'safeBytes', safe_wal_size) order by slot_name), '[]')
    from pg_replication_slots slot where slot_type = 'logical' and not temporary) as slots`;

/** Reads a member's logical slots, except temporary ones. It needs a superuser. */
export async function readLogicalSlots({ query }: Session): Promise<MemberSlots> {
  const [row] = await query(slotsQuery);
  return memberSlots.parse(row);
}
