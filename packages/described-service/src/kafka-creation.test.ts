// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { loadDescription } from './format/load.js';
import { readRecording } from './test-support/recorded-kafka.js';

const path = join(import.meta.dirname, '../descriptions/kafka.moult.yaml');
const { create } = (await loadDescription({ name: 'kafka', path })).description;
const [topics, quorum] = [await readRecording('topics'), await readRecording('quorum-rebuilt')];

/** Stands in for Kafka's tools: a description prints the file that is named after the tool, and anything else prints its arguments. */
const tool = '#!/bin/sh\ncase $* in *describe*) cat "$1" ;; *) echo "$*" ;; esac\n';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-kafka-'));
  for (const name of ['kafka-tool', 'kafka-admin'])
    await writeFile(join(folder, name), tool, { mode: 0o755 });
  await writeFiles({
    APP_PASSWORD: 'password-of-app',
    CLUSTER_SEED: 'seed',
    settings: '{}',
    TopicCommand: topics,
    MetadataQuorumCommand: quorum,
  });
  return () => rm(folder, { recursive: true });
});

async function writeFiles(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}

/** Runs one of the description's scripts as the node with this id. Node 2 is the one that rejoins. */
function run(script: string | undefined, id = 1, members = '127.0.0.1 127.0.0.2 127.0.0.3') {
  const env = {
    PATH: `${folder}:${process.env['PATH'] ?? ''}`,
    MOULT_NODE_ID: String(id),
    MOULT_ZONE: 'eu-west-1b',
    MOULT_ADDRESS: `127.0.0.${String(id)}`,
    MOULT_MEMBERS: members,
    MOULT_REJOINING_ID: '2',
    MOULT_DATA: folder,
    MOULT_CONFIG: folder,
    MOULT_SECRETS: folder,
    MOULT_SETTINGS: join(folder, 'settings'),
  };
  const { status, stdout } = spawnSync('sh', ['-euc', script ?? 'false'], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  return { status, stdout };
}

/** Configures a node, and returns the value that counts for each key. */
async function configure(settings: object = {}, id = 1): Promise<Record<string, string>> {
  await writeFiles({ settings: JSON.stringify(settings) });
  expect(run(create?.configure, id).status).toBe(0);
  const lines = (await readFile(join(folder, 'server.properties'), 'utf8')).matchAll(/^([\w.]+)=(.*)/gm);
  return Object.fromEntries([...lines].map(([, key = '', value = '']) => [key, value]));
}

test('settings replace a default, and cannot add a line', async () => {
  expect(await configure()).toMatchObject({ 'default.replication.factor': '3', 'min.insync.replicas': '2' });
  const properties = await configure({ 'default.replication.factor': 4, 'broker.rack': 'a\\b\nadded=1' });
  expect(properties).toMatchObject({ 'default.replication.factor': '4', 'broker.rack': 'a\\\\b\\nadded=1' });
  expect(properties).not.toHaveProperty('added');
});

test("a broker's rack is its zone", async () => {
  expect(await configure()).toMatchObject({ 'broker.rack': 'eu-west-1b' });
});

test('every key that a setting cannot replace is reserved', async () => {
  const keys = Object.keys(await configure());
  const properties = await configure(Object.fromEntries(keys.map((key) => [key, 'own'])));
  const reserved = new RegExp(`^(${create?.reservedSettings?.join('|').replaceAll('*', '.*') ?? ''})$`);
  expect(keys.filter((key) => properties[key] !== 'own')).toEqual(keys.filter((key) => reserved.test(key)));
});

test('a node accepts the shared login only while it has that password', async () => {
  expect(await configure()).toMatchObject({
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512,PLAIN',
    'listener.name.client.plain.sasl.jaas.config': expect.stringContaining(
      'user_app="password-of-app";',
    ) as unknown,
  });
  await rm(join(folder, 'APP_PASSWORD'));
  expect(JSON.stringify(await configure())).not.toMatch(/plain/i);
});

test('a release without a dynamic quorum is refused before anything is installed', () => {
  const [check] = create?.install.split('\n\n') ?? [];
  const statuses = ['3.8.1', '3.9.1', '4.4.0'].map(
    (version) => run(`MOULT_SERVICE_VERSION=${version}\n${check ?? ''}`).status,
  );
  expect(statuses).toEqual([1, 0, 0]);
});

test('fewer than three nodes are refused', () => {
  expect(run(create?.configure, 1, '127.0.0.1').status).toBe(1);
});

test('all nodes format their volumes for one cluster with the same voters, and another seed gives another cluster', async () => {
  const format = async (id: number): Promise<string> => {
    await configure({}, id);
    return run(create?.bootstrap, id).stdout;
  };
  const first = await format(1);
  expect(new Set(first.match(/\b[0-9a-f]{21}A\b/g)).size).toBe(4);
  expect(await format(3)).toBe(first);
  await writeFiles({ CLUSTER_SEED: 'another' });
  expect(await format(1)).not.toContain(/--cluster-id \S+/.exec(first)?.[0]);
});

test('an emptied node is formatted for the same cluster, as an observer', async () => {
  await configure();
  const { stdout } = run(create?.rejoin?.prepare);
  expect(stdout).toContain(/--cluster-id \S+/.exec(run(create?.bootstrap).stdout)?.[0]);
  expect(stdout).toContain('--no-initial-controllers');
});

test('the voter is removed by the ID of its directory, once', async () => {
  expect(run(create?.rejoin?.remove).stdout).toMatch(
    /--controller-id 2 --controller-directory-id=qePZ\S+\n$/,
  );
  await writeFiles({ MetadataQuorumCommand: quorum.replace(/^2 .*Follower.*\n/m, '') });
  expect(run(create?.rejoin?.remove)).toEqual({ status: 0, stdout: '' });
});

test.each([
  ['is the last in-sync replica', topics.replace('Isr: 2,3,1', 'Isr: 2'), 'orders-0'],
  [
    'has an offline partition',
    topics.replace('Leader: 2', 'Leader: none').replace('Isr: 2,3,1', 'Isr: '),
    'orders-0',
  ],
  ['has unknown partitions', await readRecording('topics-error'), 'Error'],
])('a broker that %s is not emptied', async (_, TopicCommand, reason) => {
  await writeFiles({ TopicCommand });
  expect(run(create?.rejoin?.remove)).toEqual({
    status: 1,
    stdout: expect.stringContaining(reason) as unknown,
  });
});

test.each([
  ['an observer', 'c193562e8cb555b705cb2A', true],
  ['a voter', 'qePZcdOalxVzuOjI22_X_Q', false],
])('a rejoining node that is %s with the directory %s is added: %s', async (_, directory, isAdded) => {
  await configure();
  await writeFiles({ 'meta.properties': `directory.id=${directory}\n` });
  const { status, stdout } = run(create?.rejoin?.finish, 2);
  expect([status, stdout.includes('add-controller')]).toEqual([0, isAdded]);
});
