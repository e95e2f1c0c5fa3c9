import {
  Application,
  askPostgres,
  expectReason,
  imageStore,
  Laboratory,
  findPostgresPrimary,
  writeToPostgres,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { LogicalConsumer } from './logical-consumer.js';
import { createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file share one cluster, and run in order.
const timeout = 1_200_000;
const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];
const slots = '"logicalSlots":{"feed":{"database":"postgres","plugin":"test_decoding"}}';

let team: TeamFolder;
let lab: Laboratory;
let consumer: LogicalConsumer;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  const service = await loadService('postgres');
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  await createSmallCluster(team, lab, 'postgres');
  consumer = await LogicalConsumer.launch(lab);
  cleanUp.push(() => consumer[Symbol.asyncDispose]());
}, timeout);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, timeout);

async function moult(line: string, code = 0) {
  const said = await team.moult(line, code);
  process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
  return said;
}

const queryEach = (sql: string) => Promise.all(nodes.map((node) => askPostgres(lab, node, sql)));
const readStarts = () => queryEach('select pg_postmaster_start_time()');

/** Takes a step under traffic while the consumer is stopped with unread rows, and expects that it then misses none. */
async function expectNoGap(prefix: string, step: () => Promise<unknown>) {
  const application = new Application(lab, writeToPostgres);
  const awaitWrites = async () => {
    const before = application.acknowledged.length;
    await expect
      .poll(() => application.acknowledged.length, { timeout: 120_000 })
      .toBeGreaterThan(before + 10);
  };
  application.begin(prefix);
  try {
    await awaitWrites();
    await consumer.catchUp();
    await awaitWrites();
    await step();
    await awaitWrites();
    const committed = [...application.acknowledged];
    const read = await consumer.catchUp();
    process.stdout.write(`${prefix}: ${String(committed.length)} rows were committed\n`);
    expect(committed.filter((key) => !read.has(key))).toEqual([]);
  } finally {
    await application.stop();
  }
}

test('work_mem and the timeouts change without a restart', { timeout }, async () => {
  const readTimeouts = () =>
    lab.root(
      'postgres-2',
      `jq -c '[.ttl, .retry_timeout]' /var/lib/moult/data/postgres/17/patroni.dynamic.json`,
    );
  expect(await readTimeouts()).toBe('[30,10]');
  const starts = await readStarts();
  await team.edit('"volume":', '"clusterSettings":{"work_mem":"lots","ttl":40},"volume":');
  expectReason({ said: await moult('apply dev --yes', 4) }, 'setting-refused');
  await team.edit('"lots"', '"24MB"');
  expect(await moult('apply dev --yes')).not.toContain('restart');
  expect(await queryEach('show work_mem')).toEqual(['24MB', '24MB', '24MB']);
  expect([await readStarts(), await readTimeouts()]).toEqual([starts, '[40,10]']);
});

test('a slot that the definition does not name refuses every planned disruption', { timeout }, async () => {
  await team.edit('"ttl":40', '"ttl":40,"wal_level":"logical"');
  await moult('apply dev --yes');
  await consumer.createSlot();
  const starts = await readStarts();
  await team.edit('"ttl":40', '"ttl":40,"max_connections":250');
  for (const line of ['apply dev --yes', 'switchover dev --yes', 'renew-certificates dev --reread'])
    expectReason({ said: await moult(line, 4) }, 'state-at-risk');
  expect(await moult('status dev')).toContain('logical replication slot feed');
  expect(await readStarts()).toEqual(starts);
});

test('the consumer misses no row through the declaration and a settings restart', { timeout }, async () => {
  await team.edit('"volume":', `${slots},"volume":`);
  await expectNoGap('restart/', () => moult('apply dev --yes'));
  expect(await queryEach('show max_connections')).toEqual(['250', '250', '250']);
});

test(
  'the consumer misses no row through a switchover to a member that was just rebuilt',
  { timeout },
  async () => {
    const primary = await findPostgresPrimary(lab);
    const rebuilt = nodes.find((node) => node !== primary) ?? '';
    await expectNoGap('rebuild/', async () => {
      await moult(`replace dev ${rebuilt} --rebuild --yes`);
      await moult(`switchover dev ${rebuilt} --yes`);
    });
    expect(await findPostgresPrimary(lab)).toBe(rebuilt);
    expect(await lab.root(rebuilt, 'journalctl -u postgres-slots')).toContain('fetched pg_wal/');
  },
);

test('the consumer misses no row through a replacement of all nodes', { timeout }, async () => {
  const before = await lab.instances();
  await team.edit('"volume":', '"instanceType":"t3.medium","volume":');
  await expectNoGap('replace/', () => moult('apply dev --yes'));
  expect((await lab.instances()).filter((one) => before.includes(one))).toEqual([]);
});

test('a slot is dropped once its loss is accepted, which the journal records', { timeout }, async () => {
  await team.edit(slots, '"logicalSlots":{"feed":false}');
  expectReason({ said: await moult('apply dev --yes', 4) }, 'state-at-risk');
  await moult('apply dev --yes --accept-loss feed');
  expect(await moult('journal dev')).toContain('The loss of feed is accepted');
  const count = "select count(*) from pg_replication_slots where slot_type = 'logical'";
  await expect.poll(() => queryEach(count), { timeout: 30_000 }).toEqual(['0', '0', '0']);
  await moult('plan dev');
});
