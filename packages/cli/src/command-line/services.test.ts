import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inlineDescription } from '@moult/described-service/internal';
import { shippedDescriptions } from '@moult/described-service/internal/files';
import { expect, onTestFinished, test } from 'vitest';
import { listServices } from './services.js';

test("a description in the folder is the team's own, and a shipped one is not", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-services-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'ledger.moult.yaml'), '');
  const owned = Object.fromEntries(
    listServices(folder).map(({ name, isOwnDescription }) => [name, isOwnDescription]),
  );
  expect(owned).toMatchObject({ ledger: true, valkey: false });
});

test('an edited copy of a shipped description knows the recipe that it replaces', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-services-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const shipped = shippedDescriptions().find(({ name }) => name === 'zookeeper');
  if (shipped === undefined) throw new Error('ZooKeeper is not shipped');
  const edited = (await inlineDescription(shipped)).replaceAll('3888', '3999');
  await writeFile(join(folder, 'zookeeper.moult.yaml'), edited);
  const images = await listServices(folder)
    .find(({ name }) => name === 'zookeeper')
    ?.images?.();
  expect(images?.recordRecipe?.('3.9.6')).toMatchObject({ peerPorts: '2888 3999' });
  expect(images?.shippedRecipe).toMatchObject({ peerPorts: '2888 3888' });
});
