import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expectHalt, expectReasons } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  expectPauseMeasured,
  healthyVersions,
  type Moult,
  moultWith,
  onceUp,
  say,
} from './described/described-cluster.js';
import { KafkaClient } from './kafka/kafka-client.js';
import { OwnersCluster } from './owners-cluster.js';

const timeoutMs = 2_400_000;
const settings = `--settings ${JSON.stringify({ canaryBakeMs: 10_000, deadlinesMs: { 'before-stop': 45_000 } })}`;

let owner: OwnersCluster;
let moult: Moult;
let client: KafkaClient;

const formatTarget = () => `own --image ${owner.images.v2} --service-version 4.1.0 ${settings}`;

/** The Kafka ids of the nodes that a command has stopped. Brokers are 1 to 3, controllers 4 to 6, and an address ends with the id. */
const listStopped = (said: string) =>
  [...said.matchAll(/ip-\S+(\d) +take-down +✓/g)].map(([, id]) => Number(id));

/** Creates a topic with two replicas, which inherits the brokers' min.insync.replicas of 2. */
const createFragileTopic = () =>
  client.administer('TopicCommand', '--create --topic fragile --replica-assignment 2:3');

beforeAll(async () => {
  owner = await OwnersCluster.make('kafka', say);
  moult = moultWith(owner, { KAFKA_PASSWORD: owner.token });
  const servers = Object.values(await owner.nodes()).slice(0, 6);
  client = new KafkaClient(
    owner,
    servers.slice(0, 3).map(({ address }) => address),
  );
  const create = '--create --if-not-exists --topic orders --partitions 6 --replication-factor 3';
  await onceUp('three brokers', () => client.administer('TopicCommand', create), 300_000);
  await client.startWriting('orders');
  const instances = servers.map(({ instance }) => instance).join(',');
  await moult(`adopt own --instances ${instances} --reached-at private --terraform ignores-ami --yes`);
}, timeoutMs);

afterAll(() => owner[Symbol.asyncDispose](), timeoutMs);

test(
  'logs and check-image use the unit of each role',
  async () => {
    const logs = await moult('cluster logs own --since 1h');
    expect(new Set(logs.data.match(/^\S+(?= .*Kafka Server started)/gm)).size).toBe(6);
    const { said } = await moult(`cluster check-image own --image ${owner.images.v2}`);
    expect(said.match(/(?<=✓ )kafka-\w+/g)?.toSorted()).toEqual(['kafka-broker', 'kafka-controller']);
  },
  timeoutMs,
);

test(
  'a topic without a spare replica is refused at planning',
  async () => {
    await createFragileTopic();
    const refused = await moult(`cluster upgrade ${formatTarget()}`, 4);
    expectReasons(refused, ['downtime-not-accepted']);
    expect(refused.said).toContain('--accept-downtime fragile');
    await client.administer('TopicCommand', '--delete --topic fragile');
  },
  timeoutMs,
);

test(
  'controllers go first, and such a topic that is created during the run halts it before its broker is stopped',
  async () => {
    const readStarts = () =>
      owner.onNodes('systemctl show -p InvocationID -p ActiveState kafka-broker', ['kafka-b', 'kafka-c']);
    const starts = await readStarts();
    const [, active] =
      /LeaderId:\s+(\d)/.exec(await client.administer('MetadataQuorumCommand', 'describe --status')) ?? [];

    let created: Promise<string> | undefined;
    const halted = await owner.moult(`cluster upgrade ${formatTarget()}`.split(' '), (line) => {
      say(line);
      if (listStopped(line).length > 0) created ??= createFragileTopic();
    });
    await created;
    expectHalt(halted, { subject: /-12$/, step: 'before-stop', gate: 'safe-to-stop' });
    const standbys = [4, 5, 6].filter((id) => id !== Number(active));
    expect(listStopped(halted.said)).toEqual([...standbys, Number(active), 1]);
    expect(await readStarts()).toBe(starts);
  },
  timeoutMs,
);

test(
  'the halted run is rolled back, beginning with the broker',
  async () => {
    const stopped = listStopped((await moult(`cluster rollback own ${settings}`)).said);
    expect([stopped[0], stopped.length]).toEqual([1, 4]);
    expect(await healthyVersions(moult)).toEqual(Array(6).fill('3.9.1'));
  },
  timeoutMs,
);

test(
  '3.9 is upgraded to 4.1, and the report shows the longest pause',
  async () => {
    await client.administer('TopicCommand', '--delete --topic fragile');
    const ended = await moult(`cluster upgrade ${formatTarget()}`);
    expect(await healthyVersions(moult)).toEqual(Array(6).fill('4.1.0'));
    expect(await client.administer('TopicCommand', '--describe --under-replicated-partitions')).toBe('');
    expectPauseMeasured(ended);
    const [, report = ''] = /^report: (.+?\.html)/m.exec(ended.said) ?? [];
    expect(await readFile(resolve(owner.workingFolder, report), 'utf8')).toContain(
      'Longest gap in test writes',
    );
  },
  timeoutMs,
);

test(
  "finalize is refused while only the brokers' files have min.insync.replicas",
  async () => {
    const refused = await moult('cluster finalize own --yes', 4);
    expectReasons(refused, ['call-refused']);
    expect(refused.said).toContain('from 2 to 1');
    expect(await client.administer('FeatureCommand', 'describe')).toContain('FinalizedVersionLevel: 3.9-');
    await client.setClusterDefault('min.insync.replicas=2');
  },
  timeoutMs,
);

test(
  'finalize raises metadata.version, after which a rollback is refused',
  async () => {
    const readLevels = () => client.administer('FeatureCommand', 'describe');
    expect(await readLevels()).toContain('FinalizedVersionLevel: 3.9-');
    await moult('cluster finalize own --yes');
    // The client's tool is of 3.9, and has no name for level 27, which is 4.1-IV1.
    expect(await readLevels()).toContain('FinalizedVersionLevel: UNKNOWN 27');
    expect(await client.administer('TopicCommand', '--describe --topic orders')).toContain(
      'min.insync.replicas=2',
    );
    expectReasons(await moult('cluster rollback own', 4), ['no-way-back']);
  },
  timeoutMs,
);

test(
  'writes were acknowledged until the end, and none is lost',
  async () => {
    const end = Date.now();
    const acknowledged = await client.stopWriting();
    expect(acknowledged.length).toBeGreaterThan(1_000);
    expect(acknowledged.at(-1)?.timestamp).toBeGreaterThan(end - 10_000);
    const stored = await client.readValues('orders');
    expect(acknowledged.filter(({ value }) => !stored.has(value))).toEqual([]);
    const gaps = acknowledged.map(
      ({ timestamp }, at) => timestamp - (acknowledged[at - 1]?.timestamp ?? timestamp),
    );
    say(
      `${String(acknowledged.length)} acknowledged writes, none lost; longest pause ${String(Math.max(...gaps))} ms`,
    );
  },
  timeoutMs,
);
