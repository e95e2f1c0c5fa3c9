// @module-tag programs
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { connectToRecordings, type KafkaScene, readRecording } from './test-support/recorded-kafka.js';

const loaded = await loadDescription({
  name: 'kafka',
  path: join(import.meta.dirname, '../descriptions/kafka.moult.yaml'),
});
const [quorum, topics] = [await readRecording('quorum'), await readRecording('topics')];

/** Observes the given nodes, of which one must be a broker. */
async function observe(nodes: readonly string[], scene: KafkaScene = {}) {
  await using connection = await connectToRecordings(scene);
  const seen = await describedService(loaded).observer?.(connection).look(nodes);
  return { ...seen, answers: seen?.members.map(({ answer }) => answer) };
}

/** The recorded quorum, with another time at which this node last caught up. */
const caughtUpAt = (id: string, time: string): KafkaScene => ({
  tools: { MetadataQuorumCommand: quorum.replace(new RegExp(`^(${id} .*\t)\\d{13}`, 'm'), `$1${time}`) },
});
const withTopics = (text: string | null): KafkaScene => ({ tools: { TopicCommand: text } });
const blockedBy = (text: RegExp) => ({ stopBlockers: [expect.stringMatching(text)] });

test('a long list of partitions begins with those of applications, and counts the rest', async () => {
  const listPartitions = (topic: string, count: number): string =>
    Array.from(
      { length: count },
      (_, at) => `\tTopic: ${topic}\tPartition: ${String(at)}\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3\n`,
    ).join('');
  const { answers } = await observe(
    ['1'],
    withTopics(listPartitions('__consumer_offsets', 50) + listPartitions('orders', 2)),
  );
  expect(answers).toMatchObject([
    {
      waitsFor: [expect.stringMatching(/: orders-0 orders-1 __consumer_offsets-0 .*offsets-7 and 42 more$/)],
    },
  ]);
});

test.each(['controller', 'controller, broker'])(
  'nodes with process.roles=%s go first, the active one last',
  async (controllerRoles) => {
    expect((await observe(['4', '6', '1'], { controllerRoles })).answers).toMatchObject(
      ['controller', 'active-controller', 'broker'].map((name, rank) => ({
        healthy: true,
        version: '4.1.0',
        waitsFor: [],
        role: { name, rank },
      })),
    );
  },
);

/** One partition of the topic `orders`, as the tool prints it. */
const withPartition = (leader: string, replicas: string, inSync: string, minimum = 2): KafkaScene =>
  withTopics(`Topic: orders\tConfigs: min.insync.replicas=${String(minimum)}
\tTopic: orders\tPartition: 0\tLeader: ${leader}\tReplicas: ${replicas}\tIsr: ${inSync}\tElr: \tLastKnownElr: \n`);
const [free, needed] = [{ stopBlockers: [] }, blockedBy(/: orders-0$/)];

test('every node of a created cluster votes', () => {
  expect(describedService(loaded).provisioning?.allNodesVote).toBe(true);
});

test('a partition at min.insync.replicas blocks only the brokers that keep it there', async () => {
  const { answers } = await observe(['1', '2', '3', '4'], withPartition('2', '11,2,3', '2,3'));
  expect(answers).toMatchObject([free, needed, needed, free]);
});

test.each([
  ['rejects writes', withPartition('2', '1,2,3', '2')],
  ['is offline', withPartition('none', '1,2,3', '2', 1)],
  ['has no in-sync replica', withPartition('none', '1,2,3', '')],
])('a partition that %s blocks every replica, because each may end the outage', async (_, scene) => {
  expect((await observe(['1', '2', '3', '4'], scene)).answers).toMatchObject([needed, needed, needed, free]);
});

test('the partitions of a combined node are checked too', async () => {
  const scene = { ...withPartition('2', '4,2,3', '4,2'), controllerRoles: 'broker,controller' };
  expect((await observe(['4'], scene)).answers).toMatchObject([needed]);
});

test('a topic without a spare replica is downtime to accept, and no reason to wait', async () => {
  const fragile = { ...free, downtime: [{ name: 'fragile' }] };
  expect((await observe(['1', '2', '4'])).answers).toMatchObject([
    fragile,
    fragile,
    { ...free, downtime: [] },
  ]);
});

test('a topic without a spare replica still keeps its last in-sync replica', async () => {
  expect((await observe(['1', '2'], withPartition('2', '1,2', '2'))).answers).toMatchObject([free, needed]);
});

test('without min.insync.replicas only a single replica is downtime, also of an internal topic', async () => {
  const text = topics
    .replace(/(Factor: 2\tConfigs: ).*/, '$1')
    .replaceAll(': 1,2\t', ': 1\t')
    .replaceAll('fragile', '__consumer_offsets');
  expect((await observe(['1', '2'], withTopics(text))).answers).toMatchObject([
    { downtime: [{ name: '__consumer_offsets' }] },
    { ...free, downtime: [] },
  ]);
});

test('a broker that is out of sync has not caught up, and blocks its peers, however many partitions there are', async () => {
  const text = (await readRecording('topics-broker-down')).repeat(2_000);
  expect((await observe(['1', '2'], withTopics(text))).answers).toMatchObject([
    { waitsFor: [expect.stringContaining('orders-0')], stopBlockers: [] },
    { waitsFor: [], ...blockedBy(/orders-0/) },
  ]);
});

test.each([null, await readRecording('topics-error')])(
  'a tool that fails, even with exit code 0, passes no check: %s',
  async (text) => {
    expect((await observe(['1'], withTopics(text))).answers).toMatchObject([
      { ...blockedBy(/could not be checked/), waitsFor: [expect.any(String)] },
    ]);
  },
);

test.each(['1798698360000', '-1'])(
  'a controller that last caught up at %s does not count towards the majority',
  async (time) => {
    expect((await observe(['4', '5', '1'], caughtUpAt('4', time))).answers).toMatchObject([
      { healthy: false, stopBlockers: [] },
      { healthy: true, ...blockedBy(/majority/) },
      { healthy: true },
    ]);
  },
);

test('a stale observer is not a member', async () => {
  expect((await observe(['1', '2'], caughtUpAt('2', '1798698360000'))).answers).toMatchObject([
    { healthy: true },
    { healthy: false },
  ]);
});

test('without an active controller no member is healthy', async () => {
  expect((await observe(['1'], { tools: { MetadataQuorumCommand: '' } })).answers).not.toMatchObject([
    { healthy: true },
  ]);
});

test('fewer than three controllers are unsafe, because none of them could ever stop', async () => {
  const tools = { MetadataQuorumCommand: quorum.replace(/^5 .*\n/m, '') };
  expect((await observe(['1'], { tools })).unsafe).toMatchObject([
    { because: expect.stringContaining('three controllers') as unknown },
  ]);
});

test("the topic of the test writes can spare a replica, whatever the brokers' minimum is", async () => {
  await using connection = await connectToRecordings({});
  const driver = describedService(loaded).driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const lease = { token: 't', notAfter: Date.now() + 60_000 };
  await driver.sendCall?.({ kind: 'service-call', act: 'send', name: 'topic' }, lease);
  expect(await connection.readCommands()).toContain('--replication-factor 3 --config min.insync.replicas=2');
});

test('a second log directory is unsafe', async () => {
  expect((await observe(['1'])).unsafe).toEqual([]);
  expect((await observe(['1'], { logDirectories: ['data', 'more'] })).unsafe).toMatchObject([{ value: '2' }]);
});

test.each([
  ['features', 'no'],
  ['features-finalized', 'yes'],
  ['topics-error', 'unknown'],
])('the answer %s means finalized: %s', async (name, finalized) => {
  const { facts } = await observe(['1', '4'], { tools: { FeatureCommand: await readRecording(name) } });
  expect(facts).toMatchObject({ finalized });
});

const inFiles = await readRecording('configs');
const override = await readRecording('configs-override');
const clusterDefault = await readRecording('configs-default');
const combined = await readRecording('quorum-rebuilt');

/** Finalizes a cluster whose brokers report these settings. Returns the outcome, and whether the feature levels were raised. */
async function finalize(configs: string | null, { release = '4.1.0', voters = quorum } = {}) {
  const tools = { ConfigCommand: configs, MetadataQuorumCommand: voters };
  await using connection = await connectToRecordings({ release, tools });
  const lease = { token: 't', notAfter: Date.now() + 60_000 };
  const outcome = await describedService(loaded).finalization?.apply(connection, release, lease);
  return { ...outcome, isRaised: /FeatureCommand .* upgrade/.test(await connection.readCommands()) };
}

test.each([
  ["only in the brokers' files", inFiles, quorum, 'from 2 to 1'],
  ['set for one broker', override, combined, 'from 3 to 2'],
  ['unreadable', null, quorum, 'cannot be read'],
  ['hidden from the principal', 'All configs for broker 1 are:\n', quorum, 'cannot be read'],
])('finalizing 4.1 is refused if min.insync.replicas is %s', async (_, configs, voters, because) => {
  expect(await finalize(configs, { voters })).toMatchObject({
    kind: 'refused',
    because: expect.stringContaining(because) as unknown,
    isRaised: false,
  });
});

test.each([
  ['a cluster default', clusterDefault, {}],
  ['controllers that are brokers', inFiles, { voters: combined }],
  ['a release that leaves it alone', inFiles, { release: '4.0.1' }],
])('finalizing keeps min.insync.replicas with %s', async (_, configs, cluster) => {
  expect(await finalize(configs, cluster)).toMatchObject({ kind: 'done', isRaised: true });
});

test.each([
  ['3.8.1', '3.9.1', 'allowed'],
  ['3.3.2', '4.4.0', 'allowed'],
  ['3.2.3', '3.9.1', 'refused'],
])('the upgrade from %s to %s is %s', (from, to, kind) => {
  expect(rulesOf(loaded).versionPath(from, to, []).kind).toBe(kind);
});

test('adoption accepts a broker on any port', () => {
  expect(describedService(loaded).adoption?.ports).toEqual({ usual: [9092], others: [] });
});

test('adoption proposes to carry the client properties, without which no check passes', () => {
  const { programs } = loaded.description;
  expect(describedService(loaded).adoption?.server.files).toEqual([programs?.['kafka']?.env?.['CLIENT']]);
});
