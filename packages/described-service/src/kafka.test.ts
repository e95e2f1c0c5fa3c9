// @module-tag programs
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadDescription } from './format/load.js';
import { describedService } from './service.js';
import { connectToRecordings, type KafkaScene, readRecording } from './test-support/recorded-kafka.js';

const loaded = await loadDescription({
  name: 'kafka',
  path: join(import.meta.dirname, '../descriptions/kafka.moult.yaml'),
});
const [quorum, topics] = [await readRecording('quorum'), await readRecording('topics')];

/** Observes the given nodes, of which one must be a broker. */
async function observe(nodes: readonly string[], scene: KafkaScene = {}, file = loaded) {
  await using connection = await connectToRecordings(scene);
  const seen = await describedService(file).observer?.(connection).look(nodes);
  return { ...seen, answers: seen?.members.map(({ answer }) => answer) };
}

/** The recorded quorum, with another time at which this node last caught up. */
const caughtUpAt = (id: string, time: string): KafkaScene => ({
  tools: { MetadataQuorumCommand: quorum.replace(new RegExp(`^(${id} .*\t)\\d{13}`, 'm'), `$1${time}`) },
});
const withTopics = (text: string | null): KafkaScene => ({ tools: { TopicCommand: text } });
const blockedBy = (text: RegExp) => ({ stopBlockers: [expect.stringMatching(text)] });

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

test('a partition at min.insync.replicas blocks only the brokers that hold it', async () => {
  expect((await observe(['1', '3', '4'])).answers).toMatchObject([
    blockedBy(/: fragile-0$/),
    blockedBy(/: fragile-1$/),
    { stopBlockers: [] },
  ]);
  const other = withTopics(topics.replaceAll(': 1,2\t', ': 11,2\t'));
  expect((await observe(['1'], other)).answers).toMatchObject([{ stopBlockers: [] }]);
});

test('the partitions of a combined node are checked too', async () => {
  const scene = {
    ...withTopics(topics.replaceAll(': 1,2\t', ': 4,2\t')),
    controllerRoles: 'broker,controller',
  };
  expect((await observe(['4'], scene)).answers).toMatchObject([blockedBy(/: fragile-0$/)]);
});

test('without min.insync.replicas only the last replica blocks, also of an internal topic', async () => {
  const text = topics
    .replace(/(Factor: 2\tConfigs: ).*/, '$1')
    .replaceAll(': 1,2\t', ': 1\t')
    .replaceAll('fragile', '__consumer_offsets');
  expect((await observe(['1', '2'], withTopics(text))).answers).toMatchObject([
    blockedBy(/: __consumer_offsets-0$/),
    { stopBlockers: [] },
  ]);
});

test.each([
  ['scratch,fragile', { stopBlockers: [] }],
  ['fragile-copy', blockedBy(/fragile-0/)],
])('IGNORED_TOPICS=%s exempts whole names', async (names, expected) => {
  const own = JSON.parse(
    JSON.stringify(loaded).replace('"IGNORED_TOPICS":""', `"IGNORED_TOPICS":"${names}"`),
  ) as typeof loaded;
  expect((await observe(['1'], {}, own)).answers).toMatchObject([expected]);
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

test('a second log directory is unsafe', async () => {
  expect((await observe(['1'])).unsafe).toEqual([]);
  expect((await observe(['1'], { logDirectories: ['data', 'more'] })).unsafe).toMatchObject([{ value: '2' }]);
});

test.each([
  ['features', 'no'],
  ['features-finalized', 'yes'],
  ['topics-error', 'unknown'],
])('the answer %s means finalized: %s', async (name, finalized) => {
  expect((await observe(['1', '4'], { tools: { FeatureCommand: await readRecording(name) } })).facts).toEqual(
    { finalized },
  );
});
