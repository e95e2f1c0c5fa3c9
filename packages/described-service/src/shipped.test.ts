import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { descriptionsIn, locateSkeleton, shippedDescriptions } from './files.js';
import { loadDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { LedgerCluster } from './test-support/ledger.js';

const load = (name: string) =>
  loadDescription(shippedDescriptions().find((one) => one.name === name) ?? { name, path: '' });

test.each([
  ['vault', '1.19.5', '1.20.0', 'allowed'],
  ['vault', '1.20.4', '2.1.0', 'allowed'],
  ['vault', '2.0.1', '2.1.0', 'allowed'],
  ['vault', '2.0.1', '1.21.4', 'refused'],
  ['vault', '1.18.0', '1.19.0', 'refused'],
  ['nomad', '1.8.4', '1.9.7', 'allowed'],
  ['nomad', '1.9.7', '1.11.3', 'allowed'],
  ['nomad', '1.11.3', '2.0.0', 'allowed'],
  ['nomad', '1.8.4', '1.11.3', 'refused'],
  ['nomad', '1.9.7', '2.0.0', 'refused'],
  ['nomad', '1.11.3', '2.1.0', 'allowed'],
  ['nomad', '1.10.3', '2.1.0', 'refused'],
  ['valkey', '9.0.3', '9.1.0', 'allowed'],
  ['valkey', '8.1.0', '9.0.3', 'refused'],
])('%s from %s to %s is %s', async (name, from, to, kind) => {
  expect(rulesOf(await load(name)).versionPath(from, to, []).kind).toBe(kind);
});

/** The digests in the plans of commit eb48edb5. */
const released = {
  nomad: '4ee38398d9fd55aee6024129433bd0e9afdf8e581fe5c06dcf927e219416fde7',
  valkey: 'd75679a97b5c51080fce7dc097910494f16646ff87a89a5247e6dc37cf77bd2c',
  vault: '4af4e810239d2830ec6d6f0687cef73115687d1c5eda1351814076111398df80',
};

test.each(Object.entries(released))(
  'a released run of %s continues with the shipped file, and with no other',
  async (name, digest) => {
    await using cluster = new LedgerCluster();
    const [connection, loaded] = [await cluster.connect(), await load(name)];
    const unsafe = async (descriptionDigest: string, path: string) => {
      const rules = { ...rulesOf(loaded), traits: { ...rulesOf(loaded).traits, descriptionDigest } };
      return (
        await describedService({ ...loaded, path })
          .driver({ connection, rules, snapshots: '' })
          .look([])
      ).unsafe;
    };
    expect(await unsafe(digest, loaded.path)).toEqual([]);
    expect(await unsafe(digest, `/team/${name}.moult.yaml`)).toHaveLength(1);
    expect(await unsafe('another', loaded.path)).toHaveLength(1);
  },
);

test('Valkey has a primary and replicas', async () => {
  expect(describedService(await load('valkey')).roleNames).toEqual({
    leader: 'primary',
    follower: 'replica',
  });
});

test("every shipped description, example and template that creates clusters keeps its service from the node's role", async () => {
  const files = [...shippedDescriptions(), ...descriptionsIn(join(import.meta.dirname, '../examples'))];
  const loaded = await Promise.all(files.map(loadDescription));
  const uses = loaded.flatMap(({ name, description: { create } }) =>
    create === undefined ? [] : [[name, create.usesNodeRole]],
  );
  expect(Object.fromEntries(uses)).toEqual({ kafka: false, keystore: false, nats: false, zookeeper: false });
  expect(await readFile(locateSkeleton(), 'utf8')).toMatch(/^ {2}usesNodeRole: false$/m);
});
