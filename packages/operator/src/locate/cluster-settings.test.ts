import { etcd } from '@moult/etcd-probe/service';
import { postgres } from '@moult/postgres-probe/service';
import type { ClusterSettingsSupport } from '@moult/service';
import { expect, test } from 'vitest';
import { resolveAccess } from '../definition/resolve.js';
import { FailingAccount } from '../testing/failing-account.js';
import { findDatabaseProblems, planClusterSettings } from './cluster-settings.js';
import { applyClusterSettings } from '../commands/apply/settings-change.js';

test('a member restarts only while all are healthy', async () => {
  const account = new FailingAccount();
  const { session, machines } = account;
  const [pending, serving] = [[...machines], new Array<number>()];
  const restart = () => {
    serving.push(machines.filter(({ isServing }) => isServing).length);
    let observations = 0;
    Object.defineProperty(pending.shift(), 'isServing', { get: () => (observations += 1) > 100 });
    return Promise.resolve();
  };
  const clusterSettings: ClusterSettingsSupport = {
    validate: () => [],
    listChanges: () => Promise.resolve(pending.map(({ node }) => node)),
    findStep: () => Promise.resolve(pending.length === 0 ? null : { says: '', perform: restart }),
  };
  Object.assign(session.release, { clusterSettings: { limit: 1 } });
  Object.assign(session.release.service.provisioning ?? {}, { clusterSettings });
  expect(await planClusterSettings(session)).toBe(true);
  await applyClusterSettings(session, 'planned');
  expect(serving).toEqual([3, 3, 3]);
  expect(await planClusterSettings(session)).toBe(false);
});

test('a service without these capabilities refuses their keys, unless they are turned off', () => {
  const environments = {
    on: {
      clusterSettings: { a: 1 },
      logicalSlots: { feed: { database: 'shop' } },
      pointInTimeRecovery: true,
    },
    off: { clusterSettings: {}, logicalSlots: {}, pointInTimeRecovery: false },
  };
  const written = { name: 'kv', service: { name: 'etcd', version: '3.5.30' }, environments };
  const listKeys = (name: string) =>
    findDatabaseProblems(resolveAccess(written, name, '.').definition, etcd).map(({ key }) => key);
  expect(['on', 'off'].map(listKeys)).toEqual([
    ['clusterSettings', 'logicalSlots', 'pointInTimeRecovery'],
    [],
  ]);
});

test('problems name their key, also a parameter that service.settings would override', () => {
  const written = {
    name: 'db',
    service: { name: 'postgres', version: '17.12', settings: { Work_Mem: '8MB' } },
    clusterSettings: { work_mem: '4MB', temp_buffers: '8MB', fsync: false },
    logicalSlots: { 'my feed': { database: 'shop' } },
    environments: { prod: {} },
  };
  const problems = findDatabaseProblems(resolveAccess(written, 'prod', '.').definition, postgres);
  expect(problems.map(({ key }) => key)).toEqual([
    'clusterSettings.fsync',
    'logicalSlots.my feed',
    'clusterSettings.work_mem',
  ]);
});
