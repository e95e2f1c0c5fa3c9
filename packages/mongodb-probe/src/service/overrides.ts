import { memberDeadlineMs } from '@moult/member-probe/internal';
import type { ClusterConnection, OverrideSource, SettingOverride } from '@moult/service';
import { z } from 'zod';
import { memberOf } from '../client/connect.js';
import type { Command } from '../client/member.js';
import { readOplogSize } from '../client/server.js';

/** A member's own time for one command (ms). */
const queryMs = 10_000;

const mib = 2 ** 20;

/** The options that a server parameter of another name changes at run time. */
const parameterOfOption: Readonly<Record<string, string>> = {
  'systemLog.verbosity': 'logLevel',
  'systemLog.quiet': 'quiet',
  'systemLog.traceAllExceptions': 'traceExceptions',
  'storage.journal.commitIntervalMs': 'journalCommitInterval',
  'security.redactClientLogData': 'redactClientLogData',
};

const cacheOption = 'storage.wiredTiger.engineConfig.cacheSizeGB';
const retentionOption = 'storage.oplogMinRetentionHours';
const oplogOption = 'replication.oplogSizeMB';

/** The options that the command `profile` changes for the whole server, with their fields in its reply. */
const profilerOptions = {
  'operationProfiling.slowOpThresholdMs': 'slowms',
  'operationProfiling.slowOpSampleRate': 'sampleRate',
} as const;

/** Options or parameters by their dotted names. */
type Values = ReadonlyMap<string, boolean | number | string>;

const startOptions = {
  send: { getCmdLineOpts: 1 },
  reply: z.object({ parsed: z.unknown() }).transform(({ parsed }): Values => new Map(flatten(parsed, []))),
};

const detail = z.object({ value: z.unknown(), settableAtRuntime: z.literal(true) });

/** The parameters that can change at run time. */
const parameters = {
  send: { getParameter: { allParameters: true, showDetails: true } },
  reply: z
    .record(z.string(), z.unknown())
    .transform(
      (all): Values =>
        new Map(
          Object.entries(all).flatMap(([name, one]) => flatten(detail.safeParse(one).data?.value, [name])),
        ),
    ),
};

const serverStatus = {
  send: { serverStatus: 1, metrics: 0, locks: 0, tcmalloc: 0 },
  reply: z.object({
    wiredTiger: z.object({ cache: z.object({ 'maximum bytes configured': z.number() }) }),
    oplogTruncation: z.object({ oplogMinRetentionHours: z.number().optional() }).optional(),
  }),
};

const profiler = { send: { profile: -1 }, reply: z.object({ slowms: z.number(), sampleRate: z.number() }) };

const remedy = 'The value lasts until mongod restarts.';

/**
 * The ways to reconfigure a running member. A value that lasts only until a restart is compared with the options that the member was
 * started with, because an edited definition is not in effect yet.
 */
export const overrides: readonly OverrideSource[] = [
  { name: 'setParameter', scope: 'member', read: readParameters },
  {
    name: 'replSetResizeOplog',
    scope: 'member',
    canOverride: ({ service }) => oplogOption in service || retentionOption in service,
    read: (connection, node, { service }) => readOplog(connection, node, service[oplogOption]),
  },
  {
    name: 'the command profile',
    scope: 'member',
    canOverride: ({ service }) => Object.keys(profilerOptions).some((option) => option in service),
    read: readProfiler,
  },
];

function run<Reply>(
  connection: ClusterConnection,
  node: string,
  command: Command<Reply>,
  user: 'admin' | 'moult' = 'moult',
): Promise<Reply> {
  return memberOf(connection, node, user).run(command, { deadlineMs: memberDeadlineMs(connection, queryMs) });
}

async function readParameters(connection: ClusterConnection, node: string): Promise<SettingOverride[]> {
  const [options, running] = await Promise.all([
    run(connection, node, startOptions),
    run(connection, node, parameters),
  ]);
  const found = [...options.keys()].flatMap((option) =>
    compare(options, option, running.get(nameParameter(option) ?? '')),
  );
  if (!options.has(cacheOption)) return found;
  const bytes = (await run(connection, node, serverStatus)).wiredTiger.cache['maximum bytes configured'];
  // MongoDB rounds the option down to whole MiB, and raises it to at least 256 MiB.
  const isKept = Math.abs(Math.max(256, Number(options.get(cacheOption)) * 1024) - bytes / mib) < 1;
  return isKept
    ? found
    : [...found, ...compare(options, cacheOption, Number((bytes / mib / 1024).toFixed(3)))];
}

function nameParameter(option: string): string | undefined {
  if (option.startsWith('setParameter.')) return option.slice('setParameter.'.length);
  if (option.startsWith('systemLog.component.'))
    return option.replace('systemLog.component', 'logComponentVerbosity');
  return parameterOfOption[option];
}

/** The oplog's size is stored with the data, and MongoDB reads the option only when it creates the oplog. */
async function readOplog(
  connection: ClusterConnection,
  node: string,
  wantedMiB: unknown,
): Promise<SettingOverride[]> {
  const [options, { oplogTruncation }, size] = await Promise.all([
    run(connection, node, startOptions),
    run(connection, node, serverStatus),
    readOplogSize(memberOf(connection, node), { deadlineMs: memberDeadlineMs(connection, queryMs) }),
  ]);
  const retention = compare(options, retentionOption, oplogTruncation?.oplogMinRetentionHours ?? 0);
  if (wantedMiB === undefined) return retention;
  if (size === undefined) throw new Error('the member has no oplog');
  const resized = compare(new Map([[oplogOption, Number(wantedMiB)]]), oplogOption, size.maxBytes / mib);
  const advice = 'An existing oplog keeps its size until you run replSetResizeOplog on its member.';
  return [...retention, ...resized.map((one) => ({ ...one, remedy: advice }))];
}

async function readProfiler(connection: ClusterConnection, node: string): Promise<SettingOverride[]> {
  const [options, running] = await Promise.all([
    run(connection, node, startOptions),
    // Even reading these values needs a privilege that Moult's own user lacks.
    run(connection, node, profiler, 'admin'),
  ]);
  return Object.entries(profilerOptions).flatMap(([option, field]) =>
    compare(options, option, running[field]),
  );
}

/** MongoDB reports the values of `setParameter` as they were written, so they are read in the type of the running value. */
function compare(
  options: Values,
  setting: string,
  running: boolean | number | string | undefined,
): SettingOverride[] {
  const option = options.get(setting);
  if (option === undefined || running === undefined) return [];
  const [value, configured] = [String(running), String(option)];
  const isEqual =
    value === configured ||
    (typeof running === 'number' && running === Number(option)) ||
    (typeof running === 'boolean' && configured === String(Number(running)));
  return isEqual ? [] : [{ setting, value, configured, remedy }];
}

function flatten(value: unknown, path: readonly string[]): readonly [string, boolean | number | string][] {
  if (typeof value === 'boolean' || typeof value === 'number' || typeof value === 'string')
    return [[path.join('.'), value]];
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
}
