// @module-tag programs
import { join } from 'node:path';
import type { ObservationFocus } from '@moult/rolling-upgrade/internal';
import { describe, expect, test } from 'vitest';
import { loadDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { connectToRecordings, type KafkaScene, readRecording } from './test-support/recorded-kafka.js';

const loaded = await loadDescription({
  name: 'kafka',
  path: join(import.meta.dirname, '../descriptions/kafka.moult.yaml'),
});
const brokers = ['1', '2', '3'];
const stoppingFirst: ObservationFocus = { stopping: ['1'], returning: [] };

async function openBrokers(scene: KafkaScene) {
  const recorded = await connectToRecordings(scene);
  const connection = { ...recorded, nodes: brokers };
  const driver = describedService(loaded).driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const observe = async (focus?: ObservationFocus, isMajorityDown = false) =>
    (await driver.look(brokers, focus, Promise.resolve(isMajorityDown))).members.map(({ answer }) => answer);
  return { ...recorded, driver, observe };
}

/** The topic `orders` with one partition on the three brokers, as the tool prints it. */
const withPartition = (leader: string, inSync: string): KafkaScene => ({
  tools: {
    TopicCommand: `Topic: orders\tConfigs: min.insync.replicas=2
\tTopic: orders\tPartition: 0\tLeader: ${leader}\tReplicas: 1,2,3\tIsr: ${inSync}\tElr: \n`,
  },
});

describe('a broker that keeps crashing', () => {
  const crashing = { restarts: { 1: 4 } };

  test('is not healthy between two crashes, and runs no tool', async () => {
    await using cluster = await openBrokers(crashing);
    expect(await cluster.observe()).toMatchObject([
      { healthy: false, problems: [{ message: expect.stringContaining('restarted it 4 times') as string }] },
      { healthy: true },
      { healthy: true },
    ]);
    expect(await cluster.listCallers('Command')).not.toContain('1');
  });

  test('is not one that systemd has restarted only once', async () => {
    await using cluster = await openBrokers({ restarts: { 1: 1 } });
    expect((await cluster.observe())[0]).toMatchObject({ healthy: true });
  });

  test.each<[string, KafkaScene, readonly string[]]>([
    ['may stop if the others are in sync', withPartition('2', '2,3'), []],
    ['must not stop while writes need it', withPartition('2', '1,2'), ['orders-0']],
    ['must not stop while it serves the only current copy', withPartition('1', '1'), ['orders-0']],
    ['may stop once that copy is offline, which only its repair can end', withPartition('none', '1'), []],
    [
      'must not stop if the healthy brokers cannot tell',
      { tools: { TopicCommand: null } },
      ['could not be checked'],
    ],
  ])('%s', async (_, scene, blockers) => {
    const stopBlockers = blockers.map((text) => expect.stringContaining(text) as string);
    for (const exited of [[], ['1']]) {
      await using cluster = await openBrokers({ ...scene, ...crashing, exited });
      expect((await cluster.observe(stoppingFirst))[0]).toMatchObject({ stopBlockers });
      expect(await cluster.listCallers('TopicCommand')).not.toContain('1');
    }
  });
});

test('a broker in a long recovery is starting, and no peer allows its stop', async () => {
  await using cluster = await openBrokers({ restarts: { 1: 1 }, starting: ['1'] });
  const [first] = await cluster.observe(stoppingFirst);
  expect(first).toMatchObject({ healthy: false, problems: [{ kind: 'catching-up' }] });
  expect(first).not.toHaveProperty('stopBlockers');
  expect(await cluster.listCallers('Command')).not.toContain('1');
});

const quorum = await readRecording('quorum');

test.each<[string, KafkaScene]>([
  ['keeps crashing', { restarts: { 1: 4 } }],
  ['is starting', { starting: ['1'] }],
  ['is cut off', { tools: { MetadataQuorumCommand: quorum.replace(/^1 .*\n/m, '') } }],
])('beforeRun goes to a healthy broker while the first one %s', async (_, scene) => {
  await using cluster = await openBrokers(scene);
  const lease = { token: 't', notAfter: Date.now() + 60_000 };
  const outcome = await cluster.driver.sendCall?.(
    { kind: 'service-call', act: 'send', name: 'topic' },
    lease,
  );
  expect([outcome?.kind, await cluster.listCallers('--create')]).toEqual(['done', ['2']]);
});

test.each([
  [true, []],
  [false, ['3']],
])(
  'if the majority is known to be down (%s), the survivor gets the quorum query on %j',
  async (isDown, callers) => {
    await using cluster = await openBrokers({ isCreated: true, exited: ['1', '2'] });
    await cluster.observe(undefined, isDown);
    expect(await cluster.listCallers('MetadataQuorumCommand')).toEqual(callers);
    expect(await cluster.listCallers('TopicCommand')).toEqual(callers);
  },
);

test('a list of partitions says how many it leaves out', async () => {
  const { TopicCommand: text } = withPartition('2', '1,2').tools ?? {};
  await using cluster = await openBrokers({ tools: { TopicCommand: text?.repeat(25) ?? '' } });
  expect((await cluster.observe(stoppingFirst))[0]).toMatchObject({
    stopBlockers: [expect.stringMatching(/orders-0 and 15 more$/)],
  });
});

describe('the log', () => {
  const [diagnostics] = describedService(loaded).provisioning?.diagnostics ?? [];
  const findKind = (lines: readonly string[]) =>
    diagnostics?.signatures.find(({ pattern }) => lines.some((line) => pattern.test(line)))?.kind;
  const readLog = async (name: string) => (await readRecording(`log-${name}`)).split('\n');

  test.each([
    ['setting', 'bad-setting'],
    ['class', 'bad-setting'],
    ['3.9-on-4.1', 'wrong-version'],
    ['4.1-on-4.4', 'wrong-version'],
    ['checkpoint', 'damaged-data'],
    ['quorum-state', 'damaged-data'],
    ['recovery', undefined],
  ])('%s shows %s', async (name, kind) => {
    expect(findKind(await readLog(name))).toBe(kind);
  });

  test('shows no damage by failed log directories alone, which a full volume also causes', async () => {
    const lines = (await readLog('checkpoint')).filter((line) => !line.includes('Malformed'));
    expect(lines.join('\n')).toContain('all log dirs');
    expect(findKind(lines)).toBeUndefined();
  });

  test('shows no damage beside a bad setting', async () => {
    expect(findKind([...(await readLog('checkpoint')), ...(await readLog('setting'))])).toBe('bad-setting');
  });

  test('has no error in informational lines that mention one', async () => {
    const errors = (await readLog('checkpoint')).filter((line) => diagnostics?.error.test(line));
    expect(errors).toEqual(
      ['Error while reading checkpoint', 'Malformed line', 'Shutdown broker'].map(
        (text) => expect.stringContaining(text) as string,
      ),
    );
  });
});
