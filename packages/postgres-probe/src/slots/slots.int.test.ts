import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '@moult/member-fixture';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPatroni, connectToPostgres } from '../client/member.js';
import { postgresDriver } from '../driver/driver.js';
import { postgresRules } from '../driver/rules.js';
import { clusterSettings } from '../settings/cluster-settings.js';
import { Cluster } from '../test-support/cluster.js';
import { applySettings, connectTo } from '../test-support/connection.js';
import { type Member, password } from '../test-support/member.js';
import { openSlotCopies } from './slot-copies.js';
import { SlotKeeper } from './slot-keeper.js';

const fetcher = '/usr/lib/moult/fetch-slot-files';
const feed = { database: 'postgres', plugin: 'test_decoding' };

let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
  await applySettings(cluster, { wal_level: 'logical' });
  await (await cluster.leader()).query('create table events (id int primary key)');
}, 400_000);
afterAll(() => cluster[Symbol.asyncDispose]());

function createDriver() {
  const connection = connectTo(cluster);
  const copies = openSlotCopies(connection);
  return postgresDriver({
    rules: postgresRules,
    nodes: connection.nodes,
    connect: (node) => connectToPostgres(connection, node),
    now: Date.now,
    slotKeeper: new SlotKeeper({ copies, now: Date.now }),
  });
}

const observe = () => createDriver().look(connectTo(cluster).nodes);
const onPrimary = async (text: string) => (await cluster.leader()).query(text);

async function requestSwitchover(to: Member) {
  const from = (await cluster.leader()).spec.node;
  return createDriver().transferLeadership(from, to.spec.node, { token: 't', notAfter: Date.now() + 60_000 });
}

async function switchOver(to: Member) {
  await expect
    .poll(() => requestSwitchover(to), { timeout: 90_000, interval: 1_000 })
    .toMatchObject({ kind: 'done' });
  expect((await cluster.settled(2)).leader).toBe(to.spec.node);
}

/** Consumes the slot, and returns the inserted ids. */
async function consume() {
  const rows = await onPrimary("select data from pg_logical_slot_get_changes('feed', null, null)");
  return [...JSON.stringify(rows).matchAll(/events: INSERT: id\[integer\]:(\d+)/g)].map(([, id]) =>
    Number(id),
  );
}

async function reinitialize(member: Member) {
  const { transport } = await openPatroni(connectTo(cluster), member.spec.node);
  const headers = { authorization: `Basic ${btoa(`operator:${password}`)}` };
  const request = { method: 'POST', path: '/reinitialize', headers, body: '{"force":true}' } as const;
  const [before] = await member.query('select pg_postmaster_start_time() as at');
  expect((await transport.request({ ...request, signal: AbortSignal.timeout(20_000) })).status).toBe(200);
  await pollUntil('the new copy of the slot', async () => {
    const rows = await member
      .query("select pg_postmaster_start_time() as at from pg_replication_slots where slot_name = 'feed'")
      .catch(() => []);
    return rows.length > 0 && JSON.stringify(rows[0]) !== JSON.stringify(before) ? true : null;
  });
}

/** Runs the image's program, which the containers lack until then, as older images do. */
async function startFetcher(member: Member) {
  const source = join(import.meta.dirname, '../../../../images/postgres/cluster/slots/fetch-slot-files');
  await member.started.copyContentToContainer([{ content: await readFile(source, 'utf8'), target: fetcher }]);
  const start = `/usr/bin/python3.11 ${fetcher} /run/node/patroni.json >/tmp/fetcher.log 2>&1 &`;
  await member.started.exec(['/bin/sh', '-c', start], { user: 'postgres' });
}

test('an existing slot is at risk until it is declared, and then keeps its position through restarts', async () => {
  await onPrimary("select pg_create_logical_replication_slot('feed', 'test_decoding')");
  await onPrimary('insert into events values (1)');
  expect((await observe()).atRisk).toMatchObject([{ name: 'feed' }]);
  const restart = { max_connections: 50 };
  expect((await clusterSettings.plan?.(connectTo(cluster), restart))?.atRisk).toMatchObject([
    { name: 'feed' },
  ]);
  const otherPlugin = { logicalSlots: { feed: { database: 'postgres' } } };
  await expect(applySettings(cluster, otherPlugin)).rejects.toThrow('differs from the existing slot');

  await applySettings(cluster, { work_mem: '8MB' });
  const steps = await applySettings(cluster, { ...restart, logicalSlots: { feed } });

  expect(steps[0]).toContain('declaring the logical slots feed');
  expect(steps.at(-1)).toContain('restarting the primary');
  expect((await observe()).atRisk).toMatchObject([{ name: 'feed', lostBy: 'conversion' }]);
  await switchOver((await cluster.followers())[0]);
  expect(await consume()).toEqual([1]);
}, 400_000);

test('a rebuilt member leads only once it has the WAL and the snapshot that the stopped consumer needs', async () => {
  const [primary, [rebuilt]] = [await cluster.leader(), await cluster.followers()];
  // Each transaction overlaps the next, so decoding finds no consistent point without the primary's snapshot.
  const [one, other] = [1, 2].map(() => new Client({ ...primary.access, ssl: primary.tls })) as [
    Client,
    Client,
  ];
  await Promise.all([one.connect(), other.connect()]);
  await one.query('begin; insert into events values (2)');
  for (const [at, [open, next]] of [
    [one, other],
    [other, one],
    [one, other],
    [other, one],
  ].entries()) {
    await primary.query('checkpoint');
    await next?.query(`begin; insert into events values (${String(3 + at)})`);
    await open?.query('commit');
    await consume();
  }
  await one.query('commit');
  await Promise.all([one.end(), other.end()]);
  await primary.fillLog(40_000_000);
  await primary.query('insert into events values (7)');
  await primary.query('checkpoint');

  await reinitialize(rebuilt);
  await expect
    .poll(() => requestSwitchover(rebuilt), { timeout: 60_000, interval: 1_000 })
    .toMatchObject({ kind: 'again', because: expect.stringContaining('this image cannot fetch') as string });

  for (const member of cluster.members) await startFetcher(member);
  await switchOver(rebuilt);
  expect(await consume()).toEqual([6, 7]);
}, 400_000);

/** Connects a consumer that receives a change and never confirms it, as one does whose own output is down. */
async function connectStalledConsumer(id: number) {
  const primary = await cluster.leader();
  const options = { ...primary.access, ssl: primary.tls, replication: 'database' };
  const client = new Client(options).on('error', () => undefined);
  await client.connect();
  client.query('START_REPLICATION SLOT feed LOGICAL 0/0').catch(() => undefined);
  await primary.query(`insert into events values (${String(id)})`);
  await expect
    .poll(() => primary.query("select from pg_replication_slots where slot_name = 'feed' and active"))
    .toHaveLength(1);
  await primary.client.changeSettings({ postgresql: { before_stop: null } });
  await expect
    .poll(async () => JSON.stringify(await primary.client.settings()), { timeout: 10_000 })
    .not.toContain('before_stop');
}

test('a consumer that confirms nothing blocks neither a switchover nor a restart, and misses nothing', async () => {
  // Without this, the server would end the silent consumer after a minute, unlike one that answers keepalives.
  await applySettings(cluster, { wal_sender_timeout: 0 });
  await connectStalledConsumer(8);
  await switchOver((await cluster.followers())[0]);
  await connectStalledConsumer(9);
  await applySettings(cluster, { max_connections: 60 });
  expect(await consume()).toEqual(expect.arrayContaining([8, 9]));
}, 240_000);

test('the owner of a slot’s database cannot replace the functions that Moult calls there', async () => {
  const [primary, [standby]] = [await cluster.leader(), await cluster.followers()];
  await primary.query(`create view public.pg_replication_slots as select 1 as planted;
    alter database postgres set search_path = public, pg_catalog`);
  await expect.poll(() => standby.query('select planted from pg_replication_slots')).toHaveLength(1);
  const decoding = openSlotCopies(connectTo(cluster)).decode(
    standby.spec.node,
    { ...feed, name: 'feed' } as never,
    {},
  );
  await expect(
    decoding.finally(() => primary.query('alter database postgres reset search_path')),
  ).resolves.toBeUndefined();
});

test('slots are created once their database exists, are dropped by false, and others are left alone', async () => {
  const logicalSlots = { orders: { database: 'My "Shop"' } };
  expect(await applySettings(cluster, { logicalSlots })).toEqual([]);
  await onPrimary('create database "My ""Shop"""');
  expect(await applySettings(cluster, { logicalSlots })).toHaveLength(1);
  const listSlots = async () =>
    (await Promise.all(cluster.members.map(({ client }) => client.status()))).map((one) =>
      one.logicalSlots?.toSorted().join(),
    );
  expect(await listSlots()).toEqual(['feed,orders', 'feed,orders', 'feed,orders']);

  const dropping = { logicalSlots: { orders: false } };
  expect((await clusterSettings.plan?.(connectTo(cluster), dropping))?.atRisk).toMatchObject([
    { name: 'orders' },
  ]);
  await applySettings(cluster, dropping);
  await expect.poll(listSlots, { timeout: 20_000 }).toEqual(['feed', 'feed', 'feed']);
}, 240_000);

test('a slot that exceeds max_slot_wal_keep_size is reported, and blocks no switchover', async () => {
  const primary = await cluster.leader();
  await primary.query("alter system set max_slot_wal_keep_size = '64MB'");
  await primary.query('select pg_reload_conf()');
  await primary.fillLog(45_000_000);
  expect((await observe()).cautions).toContainEqual(expect.stringContaining('feed retains'));
  await primary.fillLog(45_000_000);
  await cluster.settled(2);
  await primary.query('checkpoint');
  expect((await observe()).cautions).toContainEqual(expect.stringContaining('feed is invalid'));
  await switchOver((await cluster.followers())[0]);
}, 240_000);
