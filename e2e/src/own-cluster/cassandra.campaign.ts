import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { createBuildSubnet, expectReason, imageStore, Laboratory, takeBlock } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const stepMs = 1_500_000;
const nodes = ['cassandra-1', 'cassandra-2', 'cassandra-3'] as const;

/** Runs the statements in a file at QUORUM, and prints the rows. It reads the variables and the files that cqlsh reads. */
const application = `
const { readFileSync } = require('node:fs');
const { Client, policies: { loadBalancing } } = require('node:module').createRequire(${JSON.stringify(resolve(import.meta.dirname, '../../../packages/cassandra-probe/package.json'))})('cassandra-driver');
const { CQLSH_HOST, CQLSH_PORT, CQLSH_CREDENTIALS, SSL_CERTFILE } = process.env;
const [, username, password] = /username = (.*)\\npassword = (.*)/.exec(readFileSync(CQLSH_CREDENTIALS, 'utf8'));
const client = new Client({
  contactPoints: [CQLSH_HOST],
  protocolOptions: { port: Number(CQLSH_PORT), maxSchemaAgreementWaitSeconds: 3 },
  credentials: { username, password },
  sslOptions: { ca: readFileSync(SSL_CERTFILE), servername: 'localhost' },
  policies: { loadBalancing: new loadBalancing.AllowListPolicy(new loadBalancing.RoundRobinPolicy(), [CQLSH_HOST + ':' + CQLSH_PORT]) },
  socketOptions: { connectTimeout: 60_000, readTimeout: 60_000 },
  queryOptions: { consistency: 4 },
});
(async () => {
  for (const cql of readFileSync('statements.cql', 'utf8').split('\\n'))
    for (const row of (await client.execute(cql)).rows ?? []) console.log(Object.values(row).join());
})().finally(() => client.shutdown());
`;

let team: TeamFolder;
let lab: Laboratory;
let build: string;
const cleanUp: (() => PromiseLike<void>)[] = [];
const orders: string[] = [];

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  const service = await loadService('cassandra');
  lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
  build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  // Give the VPC a CIDR block that is free on this host. The host gets an address in it, so the test application can connect to the nodes
  // directly.
  const cidr = `10.${String(await takeBlock(64, 26))}.0.0/16`;
  await team.write('application.cjs', application);
  await team.write('jvm.options', '-Xmx768m\n');
  await team.write(
    'moult.config.ts',
    `import { defineCluster } from '@moult/moult';
export default defineCluster({
  name: 'cassandra',
  service: { name: 'cassandra', version: '4.1.10' },
  image: { files: [{ from: 'jvm.options', to: '/etc/cassandra/jvm.options' }] },
  volume: { sizeGiB: 1 },
  network: { cidr: '${cidr}' },
  clients: ['${cidr}'],
  rollout: { bakeMs: 25_000, canaryBakeMs: 25_000, deadlinesMs: { prove: 150_000 } },
  environments: { dev: {} },
});
`,
  );
}, stepMs);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, stepMs);

/** Runs `moult` and logs its output, because a step takes minutes. */
async function moult(line: string, expected = 0): Promise<string> {
  const said = await team.moult(line, expected);
  process.stdout.write(`$ moult ${line}\n${said}\n`);
  return said;
}

async function asAdmin(...statements: string[]): Promise<string> {
  await team.write('statements.cql', statements.join('\n'));
  return moult('connect dev -- node application.cjs');
}

/** Runs CQL statements as the application `shop`, over the network and with the credentials from `access issue`. */
async function asShop(...statements: string[]) {
  await team.write('statements.cql', statements.join('\n'));
  const host = (await lab.describe()).nodes[0]?.serviceAddress ?? '';
  const variables = [`CQLSH_HOST=${host}`, 'CQLSH_PORT=9042', 'CQLSH_CREDENTIALS=shop/credentials'];
  return team.run('env', ...variables, 'SSL_CERTFILE=shop/ca.pem', process.execPath, 'application.cjs');
}

/** Inserts one more row, and expects that all rows so far are readable and that every node runs this version. */
async function expectServing(version: string): Promise<void> {
  orders.push(String(orders.length));
  const insert = `INSERT INTO shop.orders (id) VALUES ('${orders.at(-1) ?? ''}')`;
  const { said } = await asShop(insert, 'SELECT id FROM shop.orders');
  expect(said.split('\n').sort()).toEqual(orders);
  expect((await moult('status dev')).split(version).length).toBeGreaterThan(nodes.length);
}

async function define(version: string): Promise<void> {
  const text = await readFile(join(team.path, 'moult.config.ts'), 'utf8');
  await team.edit(/version: '[^']+'/.exec(text)?.[0] ?? '', `version: '${version}'`);
  await moult(build);
}

/** The node that the next upgrade replaces first. */
async function canary(): Promise<string> {
  return /"moves":\s*\[\s*{[^}]*?"node":\s*"([^"]+)"/.exec(await team.moult('plan dev --json', 2))?.[1] ?? '';
}

async function expectOnlyReplaced(before: Readonly<Record<string, string>>, node: string): Promise<void> {
  const running = await lab.instances();
  for (const other of nodes.filter((one) => one !== node)) expect(running).toContain(before[other]);
}

test('apply creates 4.1, and an application uses its own keyspace only', { timeout: stepMs }, async () => {
  await moult(build);
  await moult('apply dev --yes');
  await moult('access dev issue shop --out shop');
  expect(await asShop('CREATE TABLE shop.orders (id text PRIMARY KEY)')).toEqual({ code: 0, said: '' });
  expect((await asShop('SELECT * FROM system_auth.roles')).said).toContain('has no SELECT permission');
  await expectServing('4.1.10');
});

test('a keyspace with one replica is refused by name', { timeout: stepMs }, async () => {
  await define('5.0.9+cassandra-4');
  await asAdmin(
    "CREATE KEYSPACE carts WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
  );
  const running = await lab.instances();
  const said = await moult('apply dev --yes', 4);
  expectReason({ said }, 'replica-group');
  expect(said).toContain('carts');
  expect(await lab.instances()).toEqual(running);
  await asAdmin('DROP KEYSPACE carts');
});

test('a node that is killed before it has drained halts the upgrade', { timeout: stepMs }, async () => {
  const node = await canary();
  const folder = '/run/systemd/system/cassandra.service.d';
  const dropIn = '[Service]\\nKillSignal=SIGCONT\\nTimeoutStopSec=3\\n';
  await lab.root(
    node,
    `mkdir -p ${folder}\nprintf '${dropIn}' >${folder}/hang.conf\nsystemctl daemon-reload`,
  );
  const before = await lab.instancesByNode();
  expect(await moult('apply dev --yes', 3)).toContain('drained');
  await lab.rootOn(before[node] ?? '', 'systemctl reset-failed');
});

test('a peer that still sees the returned node as down halts the upgrade', { timeout: stepMs }, async () => {
  const [node, , peer] = nodes;
  const address = (await lab.describe()).nodes.find(({ name }) => name === node)?.serviceAddress ?? '';
  await lab.root(peer, `ip rule add to ${address} priority 1 blackhole`);
  const before = await lab.instancesByNode();
  const said = await moult('resume dev --because accepted', 3);
  expectReason({ said }, 'deadline-exceeded');
  expect(said).toMatch(/by = cassandra-1\s+down = cassandra-3\n/);
  await expectOnlyReplaced(before, node);
  expectReason({ said: await moult('access dev issue billing --out billing', 4) }, 'access-refused');

  await lab.root(peer, 'ip rule del priority 1');
});

test('the canary returns to 4.1 after a crash', { timeout: stepMs }, async () => {
  const volume = (await lab.volumes())[nodes[0]] ?? '';
  const { Volumes = [] } = await lab.clients.ec2Reads.send(
    new DescribeVolumesCommand({ VolumeIds: [volume] }),
  );
  await lab.rootOn(
    Volumes[0]?.Attachments?.[0]?.InstanceId ?? '',
    'systemctl kill -s KILL cassandra\nsystemctl stop cassandra',
  );
  await moult('rollback dev');
  await expectServing('4.1.10');
});

test('once all nodes run 5.0, the rollback is refused', { timeout: stepMs }, async () => {
  await define('5.0.9+cassandra-4');
  await moult('apply dev --yes');
  await expectServing('5.0.9+cassandra-4');
  expectReason({ said: await moult('rollback dev', 4) }, 'no-way-back');
});

test('a changed cluster name halts the upgrade at the canary', { timeout: stepMs }, async () => {
  await define('5.0.9+upgrading');
  const node = await canary();
  const name = `ring-${node}`;
  const ring = (await lab.secrets().read([name])).get(name) ?? '';
  await lab.secrets().replace(name, ring.replace('dev-cassandra', 'renamed'));
  const before = await lab.instancesByNode();
  expect(await moult('apply dev --yes', 3)).toContain('Saved cluster name');
  await expectOnlyReplaced(before, node);

  await lab.secrets().replace(name, ring);
  await moult('resume dev --because corrected');
  await expectServing('5.0.9+upgrading');
});

test('after the last mode, finalize rewrites the files of 4.1', { timeout: stepMs }, async () => {
  const oldFiles = (node: string): Promise<string> =>
    lab.root(node, "find /var/lib/moult/data/cassandra/data/*/* -maxdepth 1 -name 'nb-*-Data.db'");
  await define('5.0.9');
  expect(await moult('apply dev --yes')).toContain('upgradesstables');
  for (const node of nodes) expect(await oldFiles(node)).not.toBe('');
  await team.killMoult('finalize dev --yes', 'is rewriting');
  expect(await team.moult('status dev --json')).toMatch(/"state":\s*"unfinished"/);
  await moult('finalize dev --yes');
  for (const node of nodes) expect(await oldFiles(node)).toBe('');
  expect(await team.moult('status dev --json')).toMatch(/"state":\s*"none"/);
  await expectServing('5.0.9');
});

test('a wiped node does not start at its old address, and is rebuilt', { timeout: stepMs }, async () => {
  const [, , node] = nodes;
  await lab.root(node, 'systemctl stop cassandra\nfind /var/lib/moult/data/cassandra -mindepth 1 -delete');
  await expect(lab.root(node, 'systemctl start cassandra')).rejects.toThrow('cassandra.service');
  expect(await lab.root(node, 'journalctl -u cassandra -n 30')).toContain('but it has held data');
  await moult('status dev');
  expectReason({ said: await moult('repair dev', 4) }, 'data-lost');
  expectReason({ said: await moult('backup dev', 4) }, 'member-unhealthy');
  await moult(`replace dev ${node} --yes`);
  expect(await moult('status dev')).not.toContain('next:');
});
