import { memberDeadlineMs } from '@moult/member-probe/internal';
import {
  type ClusterConnection,
  type OverrideSource,
  type SettingOverride,
  tryParseJson,
} from '@moult/service';
import { z } from 'zod';
import { memberOf } from '../client/connect.js';
import { readSettings } from '../client/facts.js';

/** A member's own time for one query (ms). */
const queryMs = 15_000;

/** The settings of the image itself that `nodetool` can change. */
const imageSettings = ['default_keyspace_rf'];

/** The settings for which Cassandra chooses a value at its start, if theirs is not positive. */
const computedSettings = ['memtable_flush_writers', 'concurrent_validations'];

/** Prints the configuration that the member was started with, which the image writes as JSON. Blocks may hold passwords, and stay there. */
const configurationScript = `jq -c 'map_values(select(all(..; type != "object")))' /run/cassandra/cassandra.yaml`;

/** Each unit of `cassandra.yaml` in microseconds, or in bytes. */
const units: Readonly<Record<string, number>> = {
  ns: 0.001,
  us: 1,
  µs: 1,
  ms: 1e3,
  s: 1e6,
  m: 60e6,
  h: 3_600e6,
  d: 86_400e6,
  b: 1,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
};

/**
 * The settings that `nodetool` or JMX has changed. They last only until a restart, so they are compared with the configuration that the
 * member was started with, and not with an edited definition.
 */
export const overrides: readonly OverrideSource[] = [
  {
    name: 'nodetool or JMX',
    scope: 'member',
    read: async (connection, node, { service }) => {
      const names = [...new Set([...imageSettings, ...Object.keys(service)])];
      const deadlineMs = memberDeadlineMs(connection, queryMs);
      const [started, running] = await Promise.all([
        readConfiguration(connection, node, deadlineMs),
        readSettings(memberOf(connection, node), { deadlineMs }, names),
      ]);
      return findChangedSettings(started, running);
    },
  },
];

async function readConfiguration(
  { run }: ClusterConnection,
  node: string,
  deadlineMs: number,
): Promise<Readonly<Record<string, unknown>>> {
  if (run === undefined) throw new Error('the connection cannot run scripts');
  const { stdout, stderr } = await run(node, { text: configurationScript, deadlineMs });
  const { data } = z.record(z.string(), z.unknown()).safeParse(tryParseJson(stdout));
  if (data === undefined) throw new Error(`cassandra.yaml is unreadable: ${stderr.trim() || 'no output'}`);
  return data;
}

/** Compares `system_views.settings` with the configuration at the member's start. Pure. */
export function findChangedSettings(
  started: Readonly<Record<string, unknown>>,
  running: ReadonlyMap<string, string>,
): readonly SettingOverride[] {
  return [...running].flatMap(([setting, value]) => {
    const given = started[setting] ?? 'auto';
    const configured = typeof given === 'string' ? given : JSON.stringify(given);
    const isComputed =
      configured === 'auto' || (computedSettings.includes(setting) && Number(configured) <= 0);
    if (isComputed || normalize(setting, value) === normalize(setting, configured)) return [];
    return [{ setting, value, configured, remedy: 'The value lasts until Cassandra restarts.' }];
  });
}

/** Cassandra prints a value in the unit in which it was last set, a whole number as `1.0`, and a list as `[a, b]` or as JSON. */
function normalize(setting: string, value: string): string {
  const text = value.trim().toLowerCase();
  if (text.startsWith('['))
    return text
      .split(/[[\]",\s]+/)
      .filter(Boolean)
      .toSorted()
      .join();
  const [, number, unit] = /^(-?[\d.]+(?:e[+-]?\d+)?)\s*([a-zµ]*)(?:\/s)?$/.exec(text) ?? [];
  if (number === undefined || unit === undefined) return text;
  // These settings have kept their names from the time before units, and are printed as seconds.
  const factor = unit === '' ? (setting.endsWith('_cache_save_period') ? units['s'] : 1) : units[unit];
  return factor === undefined ? text : String(Number(number) * factor);
}
