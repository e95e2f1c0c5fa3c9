import { parseAnswer } from '@moult/member-probe';
import { goDurationMs, memberDeadlineMs } from '@moult/member-probe/internal';
import type { ClusterConnection, ConfiguredSettings, OverrideSource, SettingOverride } from '@moult/service';
import { z } from 'zod';
import { openConsulTransport, readOperatorToken } from '../access/consul-api.js';
import { ask, askFor, type Caller } from '../client/ask.js';
import { readAutopilotConfiguration } from '../client/autopilot.js';

/** A member's own time for one request (ms). Consul waits up to 7 s for a leader. */
const queryMs = 10_000;

/** Settings by their dotted paths, as text. */
type Leaves = ReadonlyMap<string, string>;

/** The settings of autopilot that a run changes, so that it keeps an absent server. */
const guardSettings = ['autopilot.cleanup_dead_servers', 'autopilot.min_quorum'];

/** The settings of the CA that `renew-certificates` replaces. */
const rotatedSettings = /\.(privatekey|rootcert)$/;

const authoritySchema = z.object({ Provider: z.string(), Config: z.unknown() });
const entrySchema = z.object({ kind: z.string(), name: z.string() });

/**
 * The settings that Consul copies into the cluster's state when it is created, and from then on reads only there. So they are compared with
 * the definition, whose edits have no effect either.
 */
export const overrides: readonly OverrideSource[] = [
  {
    name: "autopilot's stored configuration",
    scope: 'cluster',
    canOverride: ({ service }) => selectLeaves(service, /^autopilot\./).size > 0,
    read: async (connection, node, { service }) => readAutopilot(await openCaller(connection, node), service),
  },
  {
    name: "the CA's stored configuration",
    scope: 'cluster',
    canOverride: ({ service }) => selectAuthority(service).size > 0,
    read: async (connection, node, { service }) => readAuthority(await openCaller(connection, node), service),
  },
  {
    name: 'a stored configuration entry',
    scope: 'cluster',
    canOverride: ({ service }) => listEntries(service).length > 0,
    read: async (connection, node, { service }) => {
      const caller = await openCaller(connection, node);
      const found: SettingOverride[] = [];
      // Parallel requests would each open a connection.
      for (const entry of listEntries(service)) found.push(...(await readEntry(caller, entry)));
      return found;
    },
  },
];

async function openCaller(connection: ClusterConnection, node: string): Promise<Caller> {
  const [transport, { token = null }] = await Promise.all([
    openConsulTransport(connection, node),
    readOperatorToken(connection),
  ]);
  return { transport, token, deadlineMs: memberDeadlineMs(connection, queryMs) };
}

async function readAutopilot(caller: Caller, service: ConfiguredSettings): Promise<SettingOverride[]> {
  const { raw, cleanupDeadServers } = await readAutopilotConfiguration(caller, {});
  const remedy = 'To change it, run consul operator autopilot set-config.';
  return compare(selectLeaves(service, /^autopilot\./), { autopilot: raw }).map((one) => ({
    ...one,
    // If the operator turned the cleanup back on during a run, autopilot would remove the server that is being replaced.
    remedy:
      !cleanupDeadServers && guardSettings.includes(one.setting)
        ? `A run changes this value until it ends, so leave it while one is unfinished. ${remedy}`
        : remedy,
  }));
}

function selectAuthority(service: ConfiguredSettings): Leaves {
  const leaves = [...selectLeaves(service, /^connect\.ca_(provider$|config\.)/)];
  return new Map(leaves.filter(([path]) => !rotatedSettings.test(toKey(path))));
}

async function readAuthority(caller: Caller, service: ConfiguredSettings): Promise<SettingOverride[]> {
  const path = '/v1/connect/ca/configuration';
  const { Provider, Config } = await askFor(caller, { method: 'GET', path }, authoritySchema);
  const stored = { connect: { ca_provider: Provider, ca_config: Config } };
  const remedy = 'To change it, run consul connect ca set-config.';
  return compare(selectAuthority(service), stored).map((one) => ({ ...one, remedy }));
}

/** The entries of `config_entries.bootstrap`, each with its own settings. */
function listEntries(service: ConfiguredSettings): readonly Leaves[] {
  const prefix = /^config_entries\.bootstrap\.(\d+\.)?/;
  const groups = Map.groupBy(selectLeaves(service, prefix), ([path]) => prefix.exec(path)?.[0]);
  return [...groups.values()].map(
    (leaves) => new Map(leaves.map(([path, value]) => [path.replace(prefix, ''), value])),
  );
}

async function readEntry(caller: Caller, entry: Leaves): Promise<SettingOverride[]> {
  const { kind, name } = entrySchema.parse(
    Object.fromEntries([...entry].map(([key, one]) => [toKey(key), one])),
  );
  const path = `/v1/config/${encodeURIComponent(kind)}/${encodeURIComponent(name)}`;
  const answer = await ask(caller, { method: 'GET', path, accept: [404] });
  const place = `config_entries.bootstrap.${kind}.${name}`;
  const remedy = 'To change it, run consul config write.';
  if (answer.status === 404) return [{ setting: place, value: 'deleted', configured: 'present', remedy }];
  return compare(entry, parseAnswer(answer, z.unknown()), 'unset').map((one) => ({
    ...one,
    setting: `${place}.${one.setting}`,
    remedy,
  }));
}

/** `missing` stands for a value that Consul does not report. Without it, such a setting is one that this version does not store. */
function compare(wanted: Leaves, stored: unknown, missing?: string): SettingOverride[] {
  const running = new Map(flatten(stored, []).map(([path, value]) => [toKey(path), value]));
  return [...wanted].flatMap(([setting, configured]) => {
    // Consul leaves out the zero value of a field.
    const isZero = /^(false|0|0s|)$/.test(configured);
    const value = running.get(toKey(setting)) ?? (isZero ? undefined : missing);
    if (value === undefined || normalize(value) === normalize(configured)) return [];
    return [{ setting, value, configured }];
  });
}

/** The API spells `min_quorum` as `MinQuorum`. */
function toKey(path: string): string {
  return path.replaceAll('_', '').toLowerCase();
}

/** Consul prints `90s` as `1m30s`. */
function normalize(value: string): string {
  return String(goDurationMs(value) ?? value.toLowerCase());
}

function selectLeaves(service: ConfiguredSettings, pattern: RegExp): Leaves {
  return new Map(flatten(service, []).filter(([path]) => pattern.test(path)));
}

/** Consul also reads a list of one object as a block, so such a list adds nothing to a path. */
function flatten(value: unknown, path: readonly string[]): readonly [string, string][] {
  if (typeof value === 'boolean' || typeof value === 'number' || typeof value === 'string')
    return [[path.join('.'), String(value)]];
  if (Array.isArray(value) && value.length === 1) return flatten(value[0], path);
  return Object.entries(value ?? {}).flatMap(([key, inner]) => flatten(inner, [...path, key]));
}
