import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { listClusterInstances, listResources } from '@moult/aws/internal';
import { createBuildSubnet, expectReason, imageStore, Laboratory, takeBlock } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const stepMs = 900_000;
const [before, after] = ['7.0.34', '8.0.23'];

/** An application with the npm driver. It inserts its argument, and prints all documents and the primary's version. */
const application = `
const driver = require('node:module').createRequire(${JSON.stringify(resolve(import.meta.dirname, '../../../packages/mongodb-probe/package.json'))})('mongodb');
const client = new driver.MongoClient(process.env.MONGODB_URI, { w: 'majority' });
(async () => {
  const orders = client.db('shop').collection('orders');
  await orders.insertOne({ _id: process.argv[2] });
  const { version } = await client.db('shop').command({ buildInfo: 1 });
  console.log(version, (await orders.distinct('_id')).sort().join());
})().finally(() => client.close());
`;

let team: TeamFolder;
let lab: Laboratory;
let build: string;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  const service = await loadService('mongodb');
  lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  team.variables = { ...lab.env('prod'), ...terraformVariables(), MOULT_HOME: '' };
  build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  // Give the VPC a CIDR block that is free on this host. The host gets an address in it, so the test application can connect to the nodes
  // directly.
  const cidr = `10.${String(await takeBlock(64, 26))}.0.0/16`;
  await team.write('application.cjs', application);
  await team.write(
    'moult.config.ts',
    `import { defineCluster } from '@moult/moult';
export default defineCluster({
  name: 'catalog',
  service: { name: 'mongodb', version: '${before}' },
  volume: { sizeGiB: 1 },
  network: { cidr: '${cidr}' },
  clients: ['${cidr}'],
  rollout: { bakeMs: 10_000, canaryBakeMs: 10_000, pollMs: 500 },
  environments: { prod: {} },
});
`,
  );
}, stepMs);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, stepMs);

async function instances(): Promise<readonly string[]> {
  const found = await listClusterInstances(lab.clients.ec2Reads, { environment: 'prod', cluster: 'catalog' });
  return found.map(({ id }) => id).sort();
}

/** Runs the application over the network, with the credentials of `access issue`. */
async function insert(id: string): Promise<string> {
  const uri = `${(await readFile(join(team.path, 'shop/uri'), 'utf8')).trim()}&tlsCAFile=shop/ca.pem`;
  team.variables = { ...team.variables, MONGODB_URI: uri };
  return (await team.run(process.execPath, 'application.cjs', id)).said;
}

async function finalization(): Promise<string | undefined> {
  return /"finalization":\s*{\s*"state":\s*"(\w+)"/.exec(await team.moult('status prod --json'))?.[1];
}

test(
  'apply creates a replica set that accepts writes through connect and with issued credentials',
  async () => {
    await team.moult(build);
    await team.moult('apply prod --yes');
    expect(await team.moult('connect prod -- node application.cjs a')).toContain(`${before} a`);
    await team.moult('access prod issue shop --out shop');
    expect(await insert('b')).toBe(`${before} a,b`);
    expect(await finalization()).toBe('none');
  },
  stepMs,
);

test(
  'an upgrade leaves the finalization pending',
  async () => {
    await team.edit(before, after);
    await team.moult(build);
    await team.moult('apply prod --yes');
    expect(await insert('c')).toBe(`${after} a,b,c`);
    expect(await finalization()).toBe('pending');
  },
  stepMs,
);

test(
  'before finalize, rollback warns and keeps the writes of the new version',
  async () => {
    expect(await team.moult('rollback prod')).toContain('Community Edition');
    expect(await insert('d')).toBe(`${before} a,b,c,d`);
    expect(await finalization()).toBe('none');
  },
  stepMs,
);

test(
  'after finalize, rollback is refused and changes nothing',
  async () => {
    await team.moult('apply prod --yes');
    expectReason({ said: await team.moult('finalize prod', 1) }, 'confirmation-required');
    await team.moult('finalize prod --yes');
    expect(await finalization()).toBe('none');
    const running = await instances();
    expectReason({ said: await team.moult('rollback prod', 4) }, 'no-way-back');
    expect(await instances()).toEqual(running);
    await team.moult('plan prod');
    expect(await insert('e')).toBe(`${after} a,b,c,d,e`);
  },
  stepMs,
);

test(
  'destroy leaves nothing',
  async () => {
    await team.moult('destroy prod --yes --delete-data');
    // Describe calls are eventually consistent.
    await expect.poll(() => listResources(lab.clients.ec2Reads, 'prod'), { timeout: 3_000 }).toEqual([]);
  },
  stepMs,
);
