import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  Application,
  askPostgres,
  createBuildSubnet,
  Laboratory,
  findPostgresPrimary,
  observePostgres,
  takeBlock,
  writeToPostgres,
} from '@moult/laboratory';
import { checkOut, root } from '@moult/tools';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { LogicalConsumer } from '../own-cluster/logical-consumer.js';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { applyRoleDenial, expectOnlyRoleDenial } from './role-denial.js';

// The timeout of each test (ms). The tests in this file share one cluster, and run in order.
const timeout = 1_500_000;
const commit = '5c8f9523';
const slowly = { timeout: 120_000, interval: 1_000 };

let team: TeamFolder;
let lab: Laboratory;
let application: Application;
let consumer: LogicalConsumer;
let build: string;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  const service = await loadService('postgres');
  const { folder } = await checkOut(root, commit);
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  const imageStore = join(root, '.moult', `images-of-${commit}`);
  lab = await Laboratory.open(service, 3, [], { imageStore, strict: false });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
  const main = join(folder, 'packages/cli/src/embedded-main.ts');
  const released = team.withProgram([
    '--conditions=@moult/source',
    '--import',
    import.meta.resolve('tsx'),
    main,
  ]);
  const createEnvironment = async () => ({
    network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` },
  });
  const definition = {
    name: 'postgres',
    service: { name: 'postgres', version: '17.12' },
    clusterSettings: { wal_level: 'logical' },
    pointInTimeRecovery: true,
    volume: { sizeGiB: 2 },
    rollout: { bakeMs: 10_000, canaryBakeMs: 10_000, pollMs: 500 },
    environments: { dev: await createEnvironment(), scratch: await createEnvironment() },
  };
  await team.write(
    'moult.config.ts',
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
  );
  build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  await released.moult(build);
  await released.moult('apply dev --yes');
  lab.cloud.setStrict(true);
  application = new Application(lab, writeToPostgres);
  application.begin('orders/');
  cleanUp.push(() => application.stop());
}, timeout);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, timeout);

async function moult(line: string, code = 0) {
  const said = await team.moult(line, code);
  process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
  return said;
}

const onPrimary = async (sql: string) => askPostgres(lab, await findPostgresPrimary(lab), sql);

test(
  'its plan changes only the role, build keeps its image, and status advises a new one',
  { timeout },
  async () => {
    const readLockFile = () => readFile(join(team.path, 'moult.lock.json'), 'utf8');
    const pinned = await readLockFile();
    await moult(build);
    expect(await readLockFile()).toBe(pinned);
    expectOnlyRoleDenial(await team.moult('plan dev', 2));
    await applyRoleDenial(team, lab);
    const status = await moult('status dev');
    expect(status).toContain('build --refresh');
    expect(status).toContain('3.5.16');
  },
);

test('it issues access, and reloads a parameter and the timeouts', { timeout }, async () => {
  await moult('access dev issue billing --json');
  expect(await onPrimary("select count(*) from pg_database where datname = 'billing'")).toBe('1');
  await team.edit('"wal_level":', '"work_mem":"24MB","ttl":30,"retry_timeout":10,"wal_level":');
  expect(await moult('apply dev --yes')).toContain('ttl: 20 → 30');
  expect(await onPrimary('show work_mem')).toBe('24MB');
});

test('a recovery into another environment is refused before any change', { timeout }, async () => {
  const changes = lab.changes();
  const time = (await onPrimary('select now()')).replace(' ', 'T');
  expect(await moult(`restore scratch --from dev --to ${time} --yes`, 4)).toMatch(
    /build scratch .*--refresh/,
  );
  expect(lab.changes()).toEqual(changes);
});

test('it keeps a logical slot through a switchover', { timeout }, async () => {
  consumer = await LogicalConsumer.launch(lab);
  cleanUp.push(() => consumer[Symbol.asyncDispose]());
  await consumer.createSlot();
  const first = application.acknowledged.length + 1;
  await team.edit(
    '"volume":',
    '"logicalSlots":{"feed":{"database":"postgres","plugin":"test_decoding"}},"volume":',
  );
  await moult('apply dev --yes');
  const primary = await findPostgresPrimary(lab);
  await moult('switchover dev --yes');
  expect(await findPostgresPrimary(lab)).not.toBe(primary);
  await expect.poll(() => application.acknowledged.length, slowly).toBeGreaterThan(first + 10);
  const committed = application.acknowledged.slice(first);
  const read = await consumer.catchUp();
  expect(committed.filter((key) => !read.has(key))).toEqual([]);
});

test(
  'it moves to a refreshed image and back, and loses neither a write nor a change of the slot',
  { timeout },
  async () => {
    const first = application.acknowledged.length;
    await moult(`${build} --refresh`);
    await moult('apply dev --yes');
    expect(await moult('status dev')).not.toMatch(/build --refresh|3\.5\.16/);
    await moult('rollback dev --yes');
    const committed = application.acknowledged.slice(first);
    const read = await consumer.catchUp();
    await application.stop();
    expect(committed.filter((key) => !read.has(key))).toEqual([]);
    const readMissing = async () =>
      (await observePostgres(lab, application.acknowledged)).flatMap(([, keys]) => keys);
    await expect.poll(readMissing, slowly).toEqual([]);
  },
);
