import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { findLongestPause } from '../own-cluster/timed-writer.js';
import { onceUp, request, say } from './described/described-cluster.js';
import { KafkaClient } from './kafka/kafka-client.js';
import { administer, DocumentClient } from './opensearch/document-client.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { configureEnsemble } from './zookeeper/configure-ensemble.js';
import { ZnodeClient } from './zookeeper/znode-client.js';

// These tests measure what a service does by itself when the volume of the member that takes the writes stalls.
const timeout = 1_800_000;

const frozenMs = 150_000;

/** The clients keep writing for this long (ms) after the thaw. */
const afterMs = 30_000;

/** Freezes a volume, and returns a function that reports the longest pause among the times of acknowledged writes. */
async function freezeVolume(
  owner: OwnersCluster,
  volumeId = '',
): Promise<(times: readonly number[]) => void> {
  const faults = owner.place.local?.machineFaults;
  if (faults === undefined) throw new Error('only the local cloud can freeze a volume');
  const frozenAt = Date.now();
  await faults.inject({ kind: 'volume-frozen', name: 'stall', volumeId });
  await sleep(frozenMs).finally(() => faults.heal('stall'));
  const thawedAt = Date.now();
  await sleep(afterMs);
  const endedAt = Date.now();
  return (times) => {
    say(`result: writes paused for ${String(findLongestPause(times, frozenAt, endedAt))} s`);
    expect(times.filter((at) => at > thawedAt)).not.toEqual([]);
  };
}

test("ZooKeeper loses no write when its leader's volume stalls", { timeout }, async () => {
  await using owner = await OwnersCluster.make('zookeeper', say);
  const nodes = Object.values(await owner.nodes());
  const addresses = nodes.map(({ address }) => address);
  await configureEnsemble(owner, addresses);
  await using application = new OwnersTraffic(new ZnodeClient(), addresses);
  await application.served();
  const states = await Promise.all(
    addresses.map((address) => request('GET', `http://${address}:8080/commands/srvr`, {})),
  );
  const leader = nodes.find((_, at) => JSON.stringify(states[at]).includes('"server_state":"leader"'));
  const report = await freezeVolume(owner, leader?.volume);
  report(application.times);
  expect(await application.lost()).toEqual([]);
});

test("Kafka loses no write when the volume of a partition's leader stalls", { timeout }, async () => {
  await using owner = await OwnersCluster.make('kafka', say);
  const brokers = Object.values(await owner.nodes()).slice(0, 3);
  const client = new KafkaClient(
    owner,
    brokers.map(({ address }) => address),
  );
  const create = '--create --if-not-exists --topic orders --replica-assignment 1:2:3';
  await onceUp('three brokers', () => client.administer('TopicCommand', create), 300_000);
  await client.startWriting('orders');
  await sleep(afterMs);
  expect(await client.administer('TopicCommand', '--describe --topic orders')).toMatch(/Leader: 1\s/);
  const report = await freezeVolume(owner, brokers[0]?.volume);
  const acknowledged = await client.stopWriting();
  report(acknowledged.map(({ timestamp }) => timestamp));
  const stored = await client.readValues('orders');
  expect(acknowledged.filter(({ value }) => !stored.has(value))).toEqual([]);
});

test("OpenSearch loses no write when the volume of a shard's primary stalls", { timeout }, async () => {
  await using owner = await OwnersCluster.make('opensearch', say);
  const nodes = Object.values(await owner.nodes());
  const addresses = nodes.map(({ address }) => address);
  const call = (method: string, path: string) => administer(addresses[2] ?? '', method, path);
  const waitForGreen = () =>
    call('GET', '/_cluster/health?wait_for_status=green&wait_for_nodes=4&timeout=100s');
  await onceUp('four nodes', waitForGreen, 300_000);
  await call('PUT', '/orders');
  await waitForGreen();
  await using application = new OwnersTraffic(new DocumentClient(), addresses);
  await application.served();
  const shards = z
    .array(z.object({ prirep: z.string(), ip: z.string() }))
    .parse(await call('GET', '/_cat/shards/orders?format=json'));
  const primary = shards.find(({ prirep }) => prirep === 'p');
  const report = await freezeVolume(owner, nodes.find(({ address }) => address === primary?.ip)?.volume);
  await onceUp('four nodes', waitForGreen, 300_000);
  report(application.times);
  expect(await application.lost()).toEqual([]);
});
