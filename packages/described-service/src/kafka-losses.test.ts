// @module-tag programs
import { join } from 'node:path';
import { requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import type { Description } from './format/description.js';
import { loadDescription } from './format/load.js';
import { nameLevelFact, rulesOf } from './rules.js';
import { describedService } from './service.js';
import { connectToRecordings, readRecording } from './test-support/recorded-kafka.js';

const loaded = await loadDescription({
  name: 'kafka',
  path: join(import.meta.dirname, '../descriptions/kafka.moult.yaml'),
});

/** Lists what only the broker 2 has, from a controller and another broker. Null makes the tool fail. */
async function listOnlyCopies(topics: string | null, description: Description = loaded.description) {
  await using recorded = await connectToRecordings({ tools: { TopicCommand: topics } });
  const nodes = recorded.nodes.map((name) => ({ name, zone: 'a', serviceAddress: `127.0.0.${name}` }));
  const context = { connection: { ...recorded, nodes: ['4', '1'] }, node: nodes[1] };
  const rebuild = requireCapability(describedService({ ...loaded, description }), 'rebuild');
  return await rebuild.listOnlyCopies?.(context as never, { environment: 'dev', cluster: 'kafka', nodes });
}

/** A topic as the tool prints it, with the replicas of each partition. Its brokers are down. */
function printTopic(name: string, ...replicas: readonly string[]): string {
  const partitions = replicas.map(
    (ids, at) => `\tTopic: ${name}\tPartition: ${String(at)}\tLeader: none\tReplicas: ${ids}\tIsr: \tElr: \n`,
  );
  return `Topic: ${name}\tPartitionCount: ${String(replicas.length)}\tConfigs: \n${partitions.join('')}`;
}

test('a topic is listed with the number of partitions whose only replica is on the broker', async () => {
  const topics = [
    printTopic('Solo.v1', '2', '1', '2'),
    printTopic('pair', '2,1', '1,2'),
    printTopic('elsewhere', '12', '22'),
  ];
  expect(await listOnlyCopies(topics.join(''))).toEqual([
    { name: 'Solo.v1', what: 'the topic Solo.v1 (2 of 3 partitions)' },
  ]);
  expect(await listOnlyCopies(await readRecording('topics-broker-down'))).toEqual([]);
});

test('the list does not end after ten topics', async () => {
  const topics = Array.from({ length: 200 }, (_, at) => printTopic(`solo-${String(at)}`, '2'));
  expect(await listOnlyCopies(topics.join(''))).toHaveLength(200);
});

test.each([null, await readRecording('topics-error'), printTopic('solo', '2').replace('Replicas', 'Nodes')])(
  'a tool that fails or prints another format gives no list: %s',
  async (topics) => {
    await expect(listOnlyCopies(topics)).rejects.toThrow('exit code 1');
  },
);

test('a description with downtime but without onlyCopies cannot tell', async () => {
  const { onlyCopies: _, ...description } = loaded.description;
  await expect(listOnlyCopies('', description)).rejects.toThrow('no onlyCopies');
  expect(await listOnlyCopies('', { ...description, safeToStop: { checks: [] } })).toEqual([]);
});

const features = await readRecording('features');

/** Decides the rollback of a cluster on 4.4.0 whose tool prints these levels. */
async function decideRollback(levels: string | null, to: string, spread: 'mixed' | 'upgraded' = 'upgraded') {
  await using connection = await connectToRecordings({ tools: { FeatureCommand: levels } });
  const seen = await describedService(loaded).observer?.(connection).look(['1']);
  return rulesOf(loaded).wayBack({ from: '4.4.0', to, spread, facts: seen?.facts });
}

const refusedFor = (feature: string) => ({
  kind: 'refused',
  because: expect.stringContaining(feature) as unknown,
});

test('a rollback is refused to a release that is older than the finalized metadata version', async () => {
  const raised = features.replace('FinalizedVersionLevel: 3.9-IV0', 'FinalizedVersionLevel: 4.0-IV3');
  expect(await decideRollback(features, '3.9.1')).toEqual({ kind: 'allowed' });
  expect(await decideRollback(raised, '4.0.1')).toEqual({ kind: 'allowed' });
  expect(await decideRollback(raised, '3.9.1')).toEqual(refusedFor('metadata.version'));
  expect(await decideRollback(raised, '3.9.1', 'mixed')).toEqual(refusedFor('metadata.version'));
});

test('the levels of a half upgraded cluster count as read, although its members disagree on finalization', () => {
  const facts = { finalized: 'unknown', [nameLevelFact('metadata.version')]: '3.9' };
  const way = { from: '4.1.0', to: '3.9.1', spread: 'mixed', facts } as const;
  expect(rulesOf(loaded).wayBack(way)).toEqual({ kind: 'allowed' });
});

test.each([
  ['group.version', 1, '3.9.1'],
  ['transaction.version', 1, '3.9.1'],
  ['eligible.leader.replicas.version', 1, '3.9.1'],
  ['share.version', 1, '4.0.1'],
  ['share.version', 2, '4.3.0'],
  ['streams.version', 1, '4.1.0'],
])('raising only %s to %i rules out a rollback to %s', async (feature, level, to) => {
  const withLevel = (finalized: number) =>
    `${features}Feature: ${feature}\tSupportedMaxVersion: 2\tFinalizedVersionLevel: ${String(finalized)}\tEpoch: 1\n`;
  expect(await decideRollback(withLevel(level - 1), to)).toEqual({ kind: 'allowed' });
  expect(await decideRollback(withLevel(level), to)).toEqual(refusedFor(feature));
});

test.each([null, await readRecording('topics-error')])(
  'levels that cannot be read do not block a rollback: %s',
  async (levels) => {
    expect(await decideRollback(levels, '3.9.1')).toEqual({
      kind: 'allowed',
      caution: expect.stringContaining('cannot be read') as unknown,
    });
  },
);
