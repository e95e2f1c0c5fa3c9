import { z } from 'zod';

/** Parameters by name, as `pg_settings` shows them. */
export type Values = Readonly<Record<string, string>>;

/** A member's running parameters. */
export interface MemberValues {
  readonly node: string;
  readonly isPrimary: boolean;
  readonly values: Values;
  /** The parameters that Patroni would change with a restart. */
  readonly pendingRestart: readonly string[];
  readonly hasLogicalSlots: boolean;
  /** How much of each limit is in use. */
  readonly needed: Readonly<Record<string, number>>;
}

const text = z.coerce.string().trim().toLowerCase();
const megabytes: Readonly<Record<string, number>> = { gb: 2 ** 10, tb: 2 ** 20 };

/** Patroni ignores a value below its own minimum. The maximum keeps the sum of processes below PostgreSQL's limit of 262,143. */
function createCountSchema(least: number): z.ZodType<string> {
  const message = `must be a whole number from ${String(least)} to 65535`;
  return text.refine(
    (one) => /^(0|[1-9]\d*)$/.test(one) && Number(one) >= least && Number(one) <= 65_535,
    message,
  );
}

/** https://patroni.readthedocs.io/en/latest/patroni_configuration.html#postgresql-parameters-controlled-by-patroni */
const schemas: Readonly<Record<string, z.ZodType<string>>> = {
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
};

/** Validates and normalizes the `clusterSettings` of a definition. */
export const wantedSchema: z.ZodType<Values> = z
  .record(z.string(), z.unknown())
  .transform((given, context) => {
    const unknown = z.never(
      `belongs in service.settings: only ${Object.keys(schemas).join(', ')} are cluster-wide`,
    );
    return Object.fromEntries(
      Object.entries(given).map(([name, value]) => {
        const { data = '', error } = (
          (Object.hasOwn(schemas, name) ? schemas[name] : undefined) ?? unknown
        ).safeParse(value);
        for (const { message } of error?.issues ?? [])
          context.addIssue({ code: 'custom', path: [name], message });
        return [name, data];
      }),
    );
  });

/** Normalizes a value that a user may have stored in any notation. Pure. */
export function parseValue(name: string, value: unknown): string {
  return wantedSchema.safeParse({ [name]: value }).data?.[name] ?? String(value);
}

/** The names of the wanted parameters that have another value. Pure. */
export function listDiffering(values: Values, wanted: Values): readonly string[] {
  return Object.keys(wanted).filter((name) => values[name] !== wanted[name]);
}

/** Safety rule: no limit falls below its use. The standbys would start, but the primary would not, or would turn clients away. Pure. */
export function findUnfitSettings(members: readonly MemberValues[], wanted: Values): readonly string[] {
  return members.flatMap(({ node, needed, hasLogicalSlots }) => [
    ...Object.entries(needed)
      .filter(([name, used]) => Number(wanted[name] ?? Infinity) < used)
      .map(([name, used]) => `clusterSettings.${name} is below the ${String(used)} that ${node} uses now.`),
    ...(hasLogicalSlots && wanted['wal_level'] === 'replica'
      ? [`clusterSettings.wal_level must be logical while ${node} has logical replication slots.`]
      : []),
  ]);
}

/**
 * The next member to restart, or null if all have the wanted values. Safety rule: a standby stops replaying WAL while one of its limits is
 * below the primary's, so limits rise on the standbys first, and fall on the primary first. Pure.
 * @throws while Patroni has not applied the stored values to that member.
 */
export function chooseRestart(members: readonly MemberValues[], wanted: Values): MemberValues | null {
  const primary = members.find(({ isPrimary }) => isPrimary);
  if (primary === undefined) throw new Error('no member is the primary');
  const mustWait = (name: string): boolean =>
    name.startsWith('max_') && Number(wanted[name]) < Number(primary.values[name]);
  for (const member of [...members.filter((one) => one !== primary), primary]) {
    const due = listDiffering(member.values, wanted).filter((name) => member === primary || !mustWait(name));
    if (due.length === 0) continue;
    if (due.every((name) => member.pendingRestart.includes(name))) return member;
    throw new Error(
      `Patroni on ${member.node} has not applied ${due.join(', ')}, or ALTER SYSTEM overrides it`,
    );
  }
  return null;
}
