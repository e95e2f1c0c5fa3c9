import type { ConfiguredSettings } from '@moult/service';
import { z } from 'zod';
import type { SlotDeclaration } from '../slots/declared.js';
import { findRefusal } from './refused-parameters.js';

/** Settings by name. */
export type Values = Readonly<Record<string, string>>;

/** The `clusterSettings` and `logicalSlots` of a definition, by where Patroni stores them. */
export interface WantedSettings {
  /** PostgreSQL's parameters. Those that Patroni controls are written as `pg_settings` shows them. */
  readonly parameters: Values;
  /** Patroni's own timeouts, in seconds. */
  readonly timeouts: Values;
  /** `false` drops a slot. */
  readonly slots: Readonly<Record<string, SlotDeclaration | false>>;
}

/** An invalid setting. The key of a slot begins with `logicalSlots`. */
interface SettingProblem {
  readonly key: string;
  readonly message: string;
}

const text = z.coerce.string().trim().toLowerCase();
const megabytes: Readonly<Record<string, number>> = { gb: 2 ** 10, tb: 2 ** 20 };

/** Patroni ignores a value below its own minimum. The default maximum keeps the sum of processes below PostgreSQL's limit of 262,143. */
function createCountSchema(least: number, most = 65_535, unit = ''): z.ZodType<string> {
  const message = `must be a whole number${unit} from ${String(least)} to ${String(most)}`;
  return text.refine(
    (one) => /^(0|[1-9]\d*)$/.test(one) && Number(one) >= least && Number(one) <= most,
    message,
  );
}

/** https://patroni.readthedocs.io/en/latest/patroni_configuration.html#postgresql-parameters-controlled-by-patroni */
const controlled: ReadonlyMap<string, z.ZodType<string>> = new Map(
  Object.entries({
    max_connections: createCountSchema(25),
    max_locks_per_transaction: createCountSchema(32),
    max_prepared_transactions: createCountSchema(0),
    // Four standbys that clone the primary at once need two senders and two slots each.
    max_replication_slots: createCountSchema(8),
    max_wal_senders: createCountSchema(8),
    max_worker_processes: createCountSchema(2),
    track_commit_timestamp: text
      .pipe(z.stringbool('must be true or false'))
      .transform((on) => (on ? 'on' : 'off')),
    wal_keep_size: text
      .regex(/^\d{1,6} ?([mgt]b)?$/, 'must be a size like 512MB')
      .transform((size) => Number.parseInt(size, 10) * (megabytes[size.slice(-2)] ?? 1))
      .refine((size) => size >= 16 && size < 2 ** 31, 'must be from 16MB to 2047TB')
      .transform(String),
    wal_level: text.pipe(z.enum(['replica', 'logical'], 'must be replica or logical')),
  }),
);

/** The minimums are Patroni's. With the maximums, a failover stays well within the deadlines of the steps that wait for one. */
const timeouts: ReadonlyMap<string, z.ZodType<string>> = new Map(
  Object.entries({
    ttl: createCountSchema(20, 120, ' of seconds'),
    retry_timeout: createCountSchema(3, 57, ' of seconds'),
    primary_start_timeout: createCountSchema(0, 300, ' of seconds'),
  }),
);

const slotsSchema = z.record(
  z.string().regex(/^[a-z\d_]{1,63}$/),
  z.union([
    z.literal(false),
    z.object({ database: z.string().min(1), plugin: z.string().default('pgoutput') }),
  ]),
  'must be named with 1 to 63 lower-case letters, digits and underscores',
);

/** Whether Patroni takes a parameter only from its dynamic configuration, because all members need the same value. Pure. */
export function isControlled(name: string): boolean {
  return controlled.has(name);
}

/** Writes a value as it is compared, whatever notation a user has given or stored. Pure. */
export function formatValue(name: string, value: unknown): string {
  const known = (controlled.get(name) ?? timeouts.get(name))?.safeParse(value).data;
  if (known !== undefined) return known;
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  return String(value);
}

/** The invalid settings. Whether PostgreSQL knows a parameter and accepts its value is checked on a member. Pure. */
export function findSettingProblems({
  logicalSlots = {},
  ...settings
}: ConfiguredSettings): readonly SettingProblem[] {
  const slots = slotsSchema.safeParse(logicalSlots);
  const needsLogical = Object.values(slots.data ?? {}).some(Boolean);
  const findMessages = (name: string, value: unknown): readonly string[] => {
    const schema = controlled.get(name) ?? timeouts.get(name);
    if (schema === undefined) return [findRefusal(name, String(value)) ?? []].flat();
    const isTooLow = needsLogical && name === 'wal_level' && formatValue(name, value) === 'replica';
    if (isTooLow) return ['must be logical, because the definition has logicalSlots'];
    return schema.safeParse(value).error?.issues.map(({ message }) => message) ?? [];
  };
  return [
    ...Object.entries(settings).flatMap(([key, value]) =>
      findMessages(key, value).map((message) => ({ key, message })),
    ),
    ...(slots.error?.issues ?? []).map(({ path, message }) => ({
      key: ['logicalSlots', ...path].join('.'),
      message,
    })),
  ];
}

/** Sorts valid settings. A slot implies `wal_level: 'logical'`. Pure. */
export function parseSettings({ logicalSlots = {}, ...settings }: ConfiguredSettings): WantedSettings {
  const slots = slotsSchema.parse(logicalSlots);
  const implied = Object.values(slots).some(Boolean) ? { wal_level: 'logical' } : {};
  const entries = Object.entries({ ...implied, ...settings }).map(
    ([name, value]) => [name, formatValue(name, value)] as const,
  );
  return {
    parameters: Object.fromEntries(entries.filter(([name]) => !timeouts.has(name))),
    timeouts: Object.fromEntries(entries.filter(([name]) => timeouts.has(name))),
    slots,
  };
}
