import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { PostgresClient } from '../client/client.js';
import type { KeyValue } from '../client/keys.js';
import type { ClusterSettings } from '../client/patroni.js';
import { postgresDriver } from '../driver/driver.js';
import type { PostgresDriverOptions } from '../driver/options.js';
import { postgresRules } from '../driver/rules.js';
import type { MemberFacts } from '../gather/observation.js';
import { factsOf } from './observations.js';

/** How the three fake members differ from healthy ones. */
export interface FakeOptions extends Partial<Pick<PostgresDriverOptions, 'adopted' | 'now' | 'vote'>> {
  /** Returns a member's facts. Called for every query. */
  readonly facts?: (name: string) => MemberFacts;
  readonly client?: (name: string) => Partial<PostgresClient>;
  readonly settings?: ClusterSettings;
}

/** A driver for three fake members, with a record of its changes. */
export interface FakeCluster {
  readonly driver: ServiceDriver;
  readonly changes: readonly string[];
  readonly settings: () => ClusterSettings;
}

/** Creates the members `pg-1` to `pg-3`. By default `pg-1` is the primary. */
export function fakeCluster(options: FakeOptions = {}): FakeCluster {
  const { facts = factsOf, now = () => 1_000, vote } = options;
  const changes: string[] = [];
  const rows: KeyValue[] = [];
  let settings = options.settings ?? factsOf('pg-1').settings;
  const change = (what: string, beforeSend: (() => void) | undefined): void => {
    beforeSend?.();
    changes.push(what);
  };
  const client = (name: string): PostgresClient => ({
    label: name,
    status: () => Promise.resolve().then(() => facts(name).database),
    patroni: () => Promise.resolve().then(() => facts(name).patroni),
    members: () => Promise.resolve().then(() => facts(name).members),
    settings: () => Promise.resolve(settings),
    order: () => Promise.resolve({ kind: 'right' }),
    readKeys: () => Promise.resolve(rows),
    changeSettings: async (wanted, more) => {
      await Promise.resolve();
      change(`settings ${JSON.stringify(wanted)}`, more?.beforeSend);
      const next = Object.entries({ ...settings, ...wanted }).filter(([, value]) => value !== null);
      settings = Object.fromEntries(next);
      return settings;
    },
    switchOver: async ({ from, to }, more) => {
      await Promise.resolve();
      change(`switchover ${from} ${to}`, more?.beforeSend);
    },
    writeKey: () => Promise.resolve(),
    writeKeyOnce: async ({ key, value }, more) => {
      await Promise.resolve();
      change(`write ${key}`, more?.beforeSend);
      const there = rows.find((row) => row.key === key);
      if (there !== undefined) return there;
      const row = { key, value, position: 100 };
      rows.push(row);
      return row;
    },
    deleteKey: () => Promise.resolve(),
    ...options.client?.(name),
  });
  const driver = postgresDriver({
    rules: postgresRules,
    nodes: ['pg-1', 'pg-2', 'pg-3'],
    connect: (node) => {
      // The connection to `impostor` leads to `pg-1`, like a tunnel to the wrong instance.
      if (node === 'impostor') return Promise.resolve(client('pg-1'));
      return node.startsWith('pg-')
        ? Promise.resolve(client(node))
        : Promise.reject(new Error('no way there'));
    },
    now,
    callMs: 1_000,
    ...(options.adopted === undefined ? {} : { adopted: true }),
    ...(vote === undefined ? {} : { vote }),
  });
  return { driver, changes, settings: () => settings };
}
