import { setTimeout as sleep } from 'node:timers/promises';
import { AuthorizeSecurityGroupIngressCommand, DescribeSecurityGroupsCommand } from '@aws-sdk/client-ec2';
import { createBuildSubnet, ClientMachine } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ArchivingCluster, slowly } from './archiving-cluster.js';
import { defineSmallCluster } from './small-cluster.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const timeout = 1_200_000;

/** Three times the interval in which an enabled subscription tries to connect (ms). */
const reconnectMs = 15_000;

const subscription = '"Order ""feed"""';

let cluster: ArchivingCluster;
let publisher: ClientMachine;
let restoreOutput: string;

/** Starts a plain PostgreSQL in the cluster's VPC, which publishes the table `orders`. Returns its address. */
async function startPublisher(): Promise<string> {
  const { lab } = cluster;
  const { cidr } = await lab.describe();
  publisher = await ClientMachine.launch(lab, 'publisher', 'own');
  const { SecurityGroups = [] } = await lab.clients.ec2.send(
    new DescribeSecurityGroupsCommand({ Filters: [{ Name: 'group-name', Values: ['publisher'] }] }),
  );
  const rule = { IpProtocol: 'tcp', FromPort: 5432, ToPort: 5432, CidrIp: cidr };
  await lab.clients.ec2.send(
    new AuthorizeSecurityGroupIngressCommand({ ...rule, GroupId: SecurityGroups[0]?.GroupId }),
  );
  const programs = 'runuser -u postgres -- /usr/lib/postgresql/17/bin';
  await publisher.root(`cd /
${programs}/initdb --no-sync --auth trust /tmp/data
echo 'host all all ${cidr} trust' >>/tmp/data/pg_hba.conf
${programs}/pg_ctl start -D /tmp/data -l /tmp/data/log -o '-h 0.0.0.0 -k /tmp -c wal_level=logical' </dev/null`);
  await queryPublisher(
    'create table orders (id serial primary key); create publication orders for table orders',
  );
  return publisher.root("hostname -I | cut -d ' ' -f 1");
}

function queryPublisher(sql: string): Promise<string> {
  return publisher.root(`psql -XAtq -v ON_ERROR_STOP=1 -h /tmp -U postgres -c '${sql}'`);
}

async function publishHundredRows(): Promise<void> {
  await queryPublisher('insert into orders select from generate_series(1, 100)');
}

async function queryShop(environment: string, sql: string): Promise<string> {
  return cluster.query(await cluster.findPrimary(environment), sql, 'shop');
}

const countOrders = (environment: string) => queryShop(environment, 'select count(*) from orders');
const listActiveJobs = (environment: string) =>
  queryShop(environment, 'select jobid from cron.job where active');

beforeAll(async () => {
  cluster = await ArchivingCluster.open();
  const { lab, team } = cluster;
  await defineSmallCluster(team, lab, 'postgres');
  await team.write('cron.sh', 'apt-get -q install -y --no-install-recommends postgresql-17-cron\n');
  const settings = JSON.stringify({ shared_preload_libraries: 'pg_cron', 'cron.database_name': 'shop' });
  await team.edit('"service":{', `"image":{"scripts":["cron.sh"]},"service":{"settings":${settings},`);
  await cluster.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
  await cluster.moult('apply dev --yes');
  // The copy shares the source's subnets, so that it can reach the publisher.
  const subnets = (await lab.describe()).nodes.map(({ subnetId }) => subnetId);
  const scratch = JSON.stringify({ network: { subnets, publicAddresses: true } });
  await team.edit('"environments":{', `"environments":{"scratch":${scratch},`);
  const address = await startPublisher();
  await cluster.query(await cluster.findPrimary('dev'), 'create database shop');
  await queryShop(
    'dev',
    `create table orders (id integer primary key);
    create subscription ${subscription} connection 'host=${address} user=postgres dbname=postgres'
      publication orders with (slot_name = 'feed');
    create extension pg_cron;
    select cron.schedule('@daily', 'select 1'), cron.schedule('@daily', 'select 2');
    update cron.job set active = false where jobid = 2`,
  );
}, timeout);
afterAll(() => cluster[Symbol.asyncDispose](), timeout);

test('a subscriber misses no row after it was restored into a second environment', { timeout }, async () => {
  await publishHundredRows();
  await expect.poll(() => countOrders('dev'), slowly).toBe('100');
  await cluster.moult('backup dev');
  restoreOutput = await cluster.moult('restore scratch --from dev --yes');

  // The slot is free while the source reconnects, as it does after every restart.
  await queryShop('dev', `alter subscription ${subscription} disable`);
  await sleep(reconnectMs);
  await publishHundredRows();
  await sleep(reconnectMs);
  await queryShop('dev', `alter subscription ${subscription} enable`);
  await publishHundredRows();

  await expect.poll(() => countOrders('dev'), slowly).toBe('300');
  expect(await countOrders('scratch')).toBe('100');
  expect(await listActiveJobs('scratch')).toBe('');
});

test('no member of the copy has contacted a member of its source', { timeout }, async () => {
  const { lab } = cluster;
  const sources = (await lab.describe()).nodes.map(({ serviceAddress }) => serviceAddress);
  for (const instance of await lab.instances('scratch')) {
    const log = await lab.rootOn(instance, 'journalctl -u postgres -o cat');
    const addresses = new Set(log.match(/\d+(\.\d+){3}/g));
    expect(
      sources.filter((address) => addresses.has(address)),
      log,
    ).toEqual([]);
  }
});

test('the printed statements let the copy take over from its source', { timeout }, async () => {
  const statements = restoreOutput.match(/^(alter subscription|update) .*;$/gm) ?? [];
  expect(statements).toHaveLength(2);
  await queryShop('dev', `alter subscription ${subscription} disable`);
  await expect.poll(() => queryPublisher('select active from pg_replication_slots'), slowly).toBe('f');
  await queryShop('scratch', statements.join('\n'));
  await publishHundredRows();
  await expect.poll(() => queryShop('scratch', 'select max(id) from orders'), slowly).toBe('400');
  expect(await listActiveJobs('scratch')).toBe('1');
});

test('a restore in place keeps the subscription and the job', { timeout }, async () => {
  expect(await cluster.moult('restore dev --yes')).not.toContain('alter subscription');
  expect(await queryShop('dev', 'select subenabled, subslotname from pg_subscription')).toBe('t|feed');
  expect(await listActiveJobs('dev')).toBe('1');
});
