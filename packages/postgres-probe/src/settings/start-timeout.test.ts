import { expect, test } from 'vitest';
import { fakeCluster, type FakeOptions } from '../test-support/fake-cluster.js';
import { findSettingProblems, parseSettings } from './wanted-settings.js';

async function readSettingsAfterRun(options: FakeOptions) {
  const { driver, settings } = fakeCluster(options);
  await driver.saveSnapshot('plan', 'pg-2', { token: 't', notAfter: 60_000 });
  return settings();
}

test('a run gives an existing cluster the start timeout of a new one', async () => {
  expect(await readSettingsAfterRun({ settings: {} })).toEqual({ primary_start_timeout: 3 });
});

test.each<FakeOptions>([
  { settings: { primary_start_timeout: 0 } },
  { settings: { master_start_timeout: 60 } },
  { settings: {}, adopted: true },
])("a run keeps the owner's start timeout: %j", async (options) => {
  expect(await readSettingsAfterRun(options)).toEqual(options.settings);
});

test('the start timeout is a cluster setting of Patroni', () => {
  expect(findSettingProblems({ primary_start_timeout: 0 })).toEqual([]);
  expect(findSettingProblems({ primary_start_timeout: 301 })).toHaveLength(1);
  expect(parseSettings({ primary_start_timeout: 0 }).timeouts).toEqual({ primary_start_timeout: '0' });
});
