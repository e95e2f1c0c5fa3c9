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
const service = describedService(loaded);
const [moving, offline] = [await readRecording('topics-moving'), await readRecording('topics-offline')];

/** Observes the brokers and a controller, as `status` does. */
async function observe(topics: string | null) {
  await using connection = await connectToRecordings({ tools: { TopicCommand: topics } });
  return await service.observer?.(connection).look(['4', '1', '2', '3']);
}

test('a cluster in order has its totals, and no finding', async () => {
  expect((await observe(await readRecording('topics')))?.data).toEqual({
    summary:
      '8 partitions, 0 offline, 0 under-replicated; broker 1 leads 3, broker 2 leads 3, broker 3 leads 2',
    findings: [],
  });
});

test('an offline partition is unavailable, the lagging broker is named, and all members stay healthy', async () => {
  const seen = await observe(offline);
  expect(seen?.data?.summary).toMatch(/^8 partitions, 1 offline, 6 under-replicated; .*broker 3 leads 0$/);
  expect(seen?.data?.findings).toEqual([
    { name: 'offline-partitions', severity: 'unavailable', message: 'partitions are offline: solo-0' },
    { name: 'reassignment', severity: 'warning', message: 'a reassignment is running: moving-0' },
    {
      name: 'lagging-broker',
      severity: 'warning',
      node: '3',
      message: expect.stringMatching(/not in sync: orders-0 .* orders-5 solo-0$/) as unknown,
    },
  ]);
  expect(seen?.members.map(({ answer }) => answer)).toMatchObject(Array(4).fill({ healthy: true }));
  expect(seen?.members[3]?.answer).toMatchObject({ stopBlockers: [] });
  expect([seen?.unsafe, seen?.waitsFor]).toEqual([[], undefined]);
});

test('a throttle is left over only once its reassignment has ended, and a new replica is not lagging', async () => {
  expect((await observe(moving))?.data?.findings).toMatchObject([{ name: 'reassignment' }]);
  const ended = moving.replace(/Replicas: 1,3,2.*Removing Replicas: 2/, 'Replicas: 1,3\tIsr: 1,3');
  const asLastTopic = ended.split('\n').slice(0, 2).join('\n');
  for (const topics of [ended, asLastTopic])
    expect((await observe(topics))?.data?.findings).toMatchObject([
      { name: 'leftover-throttle', message: expect.stringMatching(/: moving$/) as unknown },
    ]);
});

test('a partition below its minimum of in-sync replicas is unavailable', async () => {
  const seen = await observe(
    await readRecording('topics').then((text) => text.replace('Isr: 1,2\t', 'Isr: 1\t')),
  );
  expect(seen?.data?.findings[0]).toMatchObject({
    name: 'under-min-isr-partitions',
    severity: 'unavailable',
  });
});

test('the totals count every partition, although a list ends after ten', async () => {
  const lines = Array.from(
    { length: 25 },
    (_, at) => `\tTopic: big\tPartition: ${String(at)}\tLeader: none\tReplicas: 3\tIsr: \n`,
  );
  const data = (await observe(lines.join('')))?.data;
  expect(data?.summary).toContain('25 partitions, 25 offline');
  expect(data?.findings[0]?.message).toMatch(/big-9 and 15 more$/);
});

test.each([null, await readRecording('topics-error')])(
  'the data is unknown if the tool fails with %j',
  async (output) => {
    expect((await observe(output))?.data).toMatchObject({ findings: [{ severity: 'unknown' }] });
  },
);

/** Observes broker 3 as a run does after its start. */
async function measure(scene: KafkaScene) {
  await using connection = await connectToRecordings(scene);
  const driver = service.driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const { work, data } = await driver.look(['1', '3'], { stopping: [], returning: ['3'] });
  expect(data).toBeUndefined();
  return work;
}

const sizes = await readRecording('log-dirs');

test('a lagging broker is measured by what it has yet to copy', async () => {
  expect(await measure({ tools: { TopicCommand: moving, LogDirsCommand: sizes } })).toEqual([
    { node: '3', task: 'MiB to copy', done: -18, says: '18 MiB to copy' },
  ]);
});

test('a starting broker is measured by what it has read', async () => {
  expect(await measure({ starting: ['3'] })).toMatchObject([{ done: 7, says: '7 MiB of logs recovered' }]);
});

test.each<[string, KafkaScene]>([
  ['has caught up', { tools: { LogDirsCommand: sizes } }],
  ['keeps crashing', { starting: ['3'], restarts: { 3: 5 } }],
  ['cannot be measured', { tools: { TopicCommand: moving, LogDirsCommand: null } }],
  ['is not listed', { tools: { TopicCommand: moving, LogDirsCommand: sizes.replace(':3,', ':9,') } }],
])('a broker that %s extends no deadline', async (_, scene) => {
  expect(await measure(scene)).toBeUndefined();
});

test('an election is never unclean, and succeeds although a preferred replica is out of sync', async () => {
  await using connection = await connectToRecordings({
    tools: { LeaderElectionCommand: await readRecording('election-partial') },
    failing: ['LeaderElectionCommand'],
  });
  const driver = service.driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const call = { kind: 'service-call', act: 'send', name: 'elect-preferred-leaders', node: '1' } as const;
  const lease = { token: 't', notAfter: Infinity };
  expect(await driver.sendCall?.(call, lease)).toEqual({
    kind: 'done',
    result: { says: 'elect-preferred-leaders is done' },
  });
  expect(await connection.readCommands()).toMatch(/--election-type preferred --all-topic-partitions$/m);
});

test('an election that fails for another reason is repeated', async () => {
  const partial = await readRecording('election-partial');
  await using connection = await connectToRecordings({
    tools: { LeaderElectionCommand: partial.replace('PreferredLeaderNotAvailable', 'ClusterAuthorization') },
    failing: ['LeaderElectionCommand'],
  });
  const driver = service.driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const call = { kind: 'service-call', act: 'send', name: 'elect-preferred-leaders', node: '1' } as const;
  expect(await driver.sendCall?.(call, { token: 't', notAfter: Infinity })).toMatchObject({
    kind: 'unknown',
    because: expect.stringContaining('ClusterAuthorization') as unknown,
  });
});

async function readOverrides(configs: string, settings: Record<string, number> = {}) {
  await using connection = await connectToRecordings({ tools: { ConfigCommand: configs } });
  return await service.overrides?.[0]?.read(connection, '2', { service: settings, cluster: {} });
}

test("a dynamic value overrides its synonym in the broker's file, and a setting of an edited definition", async () => {
  const found = await readOverrides(await readRecording('configs-dynamic'), { 'num.io.threads': 12 });
  expect(found?.toSorted((a, b) => a.setting.localeCompare(b.setting))).toMatchObject([
    { setting: 'log.retention.hours', value: 'log.retention.ms=1000000', configured: '72' },
    { setting: 'num.io.threads', value: '9', configured: '12' },
  ]);
});

test('an error of the tool is not taken for a broker without overrides', async () => {
  await expect(readOverrides(await readRecording('topics-error'))).rejects.toThrow('dynamic-configs');
});

test('the checks of the data start no further tool', async () => {
  await using connection = await connectToRecordings({});
  await service.observer?.(connection).look(['1', '2', '4']);
  expect(await connection.listCallers('TopicCommand')).toEqual(['1', '2']);
});
