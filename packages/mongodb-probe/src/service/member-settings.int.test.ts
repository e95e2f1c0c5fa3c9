import { defaultSettings } from '@moult/rolling-upgrade/internal';
import type { RestoreContext } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { memorySecrets } from '../test-support/memory-secrets.js';
import { ReplicaSet } from '../test-support/replica-set.js';
import { backup } from './backup.js';
import { configReply } from './member-settings.js';
import { rebuild } from './rebuild.js';

const polling = { timeout: 90_000, interval: 500 };

/** These tags replace Moult's own, as `members[2].tags = …` does in the shell. */
const reporting = { hidden: true, priority: 0, tags: { use: 'reporting' } };

async function expectReporting(set: ReplicaSet, node: string): Promise<void> {
  await set.settled();
  const { primary } = await set.roles();
  const { members } = configReply.parse(await set.run(primary, { replSetGetConfig: 1 })).config;
  expect(members.find(({ host }) => host.startsWith(set.address(node)))).toMatchObject(reporting);
  expect(JSON.stringify(members)).not.toContain('moult_saved');
}

test('a hidden member stays healthy and hidden through a rebuild, and a restore to the next series', async () => {
  await using set = await ReplicaSet.create('7.0.34');
  const [name] = (await set.roles()).secondaries;
  await set.reconfigure(name, reporting);
  await expectReporting(set, name);

  await set.stop(name, 'SIGKILL');
  // Each step has a connection of its own, like a runner that resumes.
  for (const step of ['remove', 'remove', 'add'] as const)
    await rebuild[step]?.({
      connection: { ...set.connection, nodes: set.nodes.filter((node) => node !== name) },
      node: { name, zone: 'a', serviceAddress: set.address(name) },
    });
  await set.eraseData(name);
  await set.start(name, '7.0.34');
  await expectReporting(set, name);

  const { primary } = await set.roles();
  await set.run(primary, { insert: 'orders', documents: [{ _id: 1 }] }, 'shop');
  if (backup.method === 'volume') await backup.flush(set.connection, primary);
  await Promise.all(set.nodes.map((node) => set.stop(node, 'SIGKILL')));

  await using copy = await ReplicaSet.create('8.0.23');
  await Promise.all(copy.nodes.map((node) => copy.stop(node, 'SIGKILL')));
  await copy.loadData(set, primary);
  for (const node of copy.nodes) await copy.start(node, '8.0.23');
  const secrets = memorySecrets(copy.secrets);
  const context = { reach: copy.connection, description: copy.layout, secrets, saved: new Map() };
  await vi.waitFor(() => backup.repairLogins(context as unknown as RestoreContext), polling);
  await expectReporting(copy, name);
  expect(
    await copy.run((await copy.roles()).primary, { distinct: 'orders', key: '_id' }, 'shop'),
  ).toMatchObject({ values: [1] });
  expect((await copy.look()).facts).toEqual({ featureCompatibilityVersion: '7.0' });
}, 360_000);

test('a delayed member without a vote is healthy, and agrees with the others', async () => {
  await using set = await ReplicaSet.create('8.0.23');
  const { primary, secondaries } = await set.roles();
  const [name] = secondaries;
  await set.reconfigure(name, { ...reporting, votes: 0, secondaryDelaySecs: 3_600 });
  const measureLag = async () => {
    await set.run(primary, { insert: 'orders', documents: [{}] }, 'shop');
    const [ahead, behind] = [await set.answer(primary), await set.answer(name)];
    return Number(ahead?.appliedIndex) - Number(behind?.appliedIndex);
  };
  await expect.poll(measureLag, polling).toBeGreaterThan(defaultSettings.maxLag);
  await set.settled();
  expect(await set.answer(name)).toMatchObject({ healthy: true, isNonVoter: true, mayLead: false });
}, 240_000);
