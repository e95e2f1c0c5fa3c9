import { afterAll, beforeAll, expect, test } from 'vitest';
import { findNext } from '../own-cluster/advised-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, locateShipped } from './described-cluster.js';
import { startKafkaTraffic } from './kafka-traffic.js';
import { type RefusingProxy, startRefusingProxy } from './refusing-proxy.js';

const timeout = 1_200_000;
const [before, after] = ['3.9.1', '4.1.0'];
const nodes = ['kafka-1', 'kafka-2', 'kafka-3'];

let team: TeamFolder;
let cluster: DescribedCluster;
let proxy: RefusingProxy;

beforeAll(async () => {
  proxy = await startRefusingProxy();
  team = await TeamFolder.withCheckout();
  const path = locateShipped('kafka');
  cluster = await DescribedCluster.define(team, { name: 'kafka', path, version: before });
  team.variables = { ...team.variables, ...proxy.variables };
  return () => cluster[Symbol.asyncDispose]();
}, timeout);
beforeAll(async () => {
  // Kafka must not balance its leaders by itself.
  const settings = "settings: { 'auto.leader.rebalance.enable': false, 'log.retention.hours': 72 }";
  await team.edit(`version: '${before}'`, `version: '${before}', ${settings}`);
  await cluster.build();
  await team.moult('apply dev --yes');
  await administer('TopicCommand --create --topic orders --partitions 60');
}, timeout);
afterAll(async () => {
  proxy.close();
  await team[Symbol.asyncDispose]();
});

function administer(words: string): Promise<string> {
  return cluster.lab.root('kafka-1', `runuser -u kafka -- /usr/local/bin/kafka-admin ${words} 2>/dev/null`);
}

async function run(line: string, exitCode = 0): Promise<string> {
  const began = performance.now();
  const said = await team.moult(line, exitCode);
  process.stdout.write(`moult ${line} (${((performance.now() - began) / 1_000).toFixed(1)} s)\n${said}\n`);
  return said;
}

async function countRecords(topic: string): Promise<number> {
  const offsets = (await administer(`GetOffsetShell --topic ${topic}`)).match(/\d+$/gm) ?? [];
  return offsets.reduce((sum, offset) => sum + Number(offset), 0);
}

// These tests share one cluster, and run in order.
test(
  'an upgrade under traffic leaves leadership balanced, and measures its downtime',
  { timeout },
  async () => {
    await team.write('orders.txt', 'manage topic orders\nuse group orders\n');
    await team.moult('access dev issue orders --out orders --policy orders.txt');
    await using traffic = await startKafkaTraffic(cluster, { folder: 'orders', topic: 'orders' });
    await team.edit(before, after);
    await cluster.build();
    expect(await run('plan dev', 2)).toContain('one node out at a time, for about ');
    const said = await run('apply dev --yes');
    const counted = await traffic.finish();
    process.stdout.write(`measured: ${JSON.stringify(counted)}\n`);
    expect(counted.sent).toBeGreaterThan(100);
    expect(counted).toMatchObject({ acknowledged: counted.sent, missing: 0 });

    const leaders = (await administer('TopicCommand --describe')).match(/Leader: \d/g) ?? [];
    const counts = [...Map.groupBy(leaders, String).values()].map((led) => led.length);
    process.stdout.write(`measured: the brokers lead ${counts.join(', ')} partitions\n`);
    expect(Math.max(...counts)).toBeLessThanOrEqual((1.2 * leaders.length) / nodes.length);

    expect(said).toMatch(/writes during the run: [1-9]\d* accepted/);
    expect(await countRecords('moult')).toBeGreaterThan(0);
    const status = await run('status dev');
    expect(status).toContain('3 of 3 members are healthy');
    expect(status.match(/ active-controller$/gm)).toHaveLength(1);
  },
);

test('status and plan report a dynamic setting, and leave it in place', { timeout }, async () => {
  const defaults = 'ConfigCommand --entity-type brokers --entity-default';
  await administer(`${defaults} --alter --add-config log.retention.ms=1000000000`);
  for (const command of ['status', 'plan'])
    expect(await run(`${command} dev`)).toMatch(/log\.retention\.hours.*1000000000/);
  expect(await administer(`${defaults} --describe`)).toContain('log.retention.ms=1000000000');
});

/** Limits the replication of the topic `bulk` to this many bytes a second. */
async function throttle(rate: number): Promise<void> {
  const rates = `leader.replication.throttled.rate=${String(rate)},follower.replication.throttled.rate=${String(rate)}`;
  for (const id of ['1', '2', '3'])
    await administer(`ConfigCommand --alter --entity-type brokers --entity-name ${id} --add-config ${rates}`);
}

test('status names a lagging broker, whose catching up outlasts the deadline', { timeout }, async () => {
  const replicas =
    "--config 'leader.replication.throttled.replicas=*' --config 'follower.replication.throttled.replicas=*'";
  await administer(`TopicCommand --create --topic bulk --replica-assignment 1:2:3 ${replicas}`);
  await throttle(1_000);
  await cluster.lab.root('kafka-3', 'systemctl stop kafka');
  await cluster.lab.root(
    'kafka-1',
    `systemd-run --uid kafka /usr/local/bin/kafka-tool ProducerPerformance --topic bulk --num-records 2000 --record-size 100000 \
  --throughput -1 --producer.config /run/moult-service/config/client.properties`,
  );
  await expect.poll(() => countRecords('bulk'), { timeout: 180_000 }).toBe(2_000);
  await cluster.lab.root('kafka-3', 'systemctl start kafka');
  await expect
    .poll(() => run('status dev'), { timeout: 120_000 })
    .toMatch(/3 of 3 members are healthy[^]*warning: kafka-3: its replicas are not in sync: bulk-0$/m);
  expect(await run('status dev')).toMatch(/ 1 under-replicated[^]*replication throttle.*: bulk$/m);

  await throttle(1_000_000);
  const said = await run('replace dev kafka-3 --yes --settings {"deadlinesMs":{"prove":60000}}');
  const [, mebibytes] = /(\d+) MiB to copy/.exec(said) ?? [];
  // At a megabyte a second, the copy has taken longer than the deadline.
  expect(Number(mebibytes)).toBeGreaterThan(70);
  expect(await run('status dev')).toContain(' 0 under-replicated');
  await administer('TopicCommand --delete --topic bulk');
});

test('an offline partition is not healthy, and does not block its repair', { timeout }, async () => {
  await administer(
    'TopicCommand --create --topic solo --replica-assignment 2 --config min.insync.replicas=1',
  );
  await cluster.terminate('kafka-2');
  await expect
    .poll(() => run('status dev'), { timeout: 120_000 })
    .toMatch(/^unavailable: .* offline: solo-0$/m);
  const status = await run('status dev');
  expect(status).toContain('some data is unavailable; 2 of 3 members are up');
  await run(`${findNext(status)} --yes`);
  expect(await run('status dev')).toMatch(/3 of 3 members are healthy[^]* 0 offline/);
});
