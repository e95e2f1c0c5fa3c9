import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, expectHalt, expectReason, Laboratory, phrases } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { checkOut, root } from '@moult/tools';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { applyRoleDenial } from './role-denial.js';

/** The last commit whose runs do not record the operation that began them. */
const commit = '5c8f9523';
const [oldVersion, newVersion] = ['3.5.16', '3.5.30'];
// The timeout of each test (ms). The tests share a cluster, and run in order.
const timeout = 900_000;
/** An operation needs at most two commands: one that ends its run, and one for the work after that run. */
const maxAdvice = 2;
const kept = new Map([['orders/1', 'paid']]);

/** The first node's bake time leaves time to freeze it, and no second instance is launched meanwhile. A healthy node meets the deadline. */
const haltingSettings = {
  bakeMs: 2_000,
  canaryBakeMs: 10_000,
  pollMs: 500,
  launchAhead: 'none',
  deadlinesMs: { prove: 30_000 },
};

const statusSchema = z.object({ unfinished: z.array(z.object({ kind: z.string() })) });

let team: TeamFolder;
/** Runs the released commit's commands in the folder of `team`. */
let released: TeamFolder;
let lab: Laboratory;

function log(line: string, said: string): string {
  process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
  return said;
}

const moult = async (line: string, code = 0) => log(line, await team.moult(line, code));

async function write(values: ReadonlyMap<string, string>): Promise<void> {
  await using opened = await lab.openForObservation();
  await clusterValues(etcd, opened.reach).write(values);
}

async function findMissing(values: ReadonlyMap<string, string>): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  return await clusterValues(etcd, opened.reach).missing(values);
}

/** Returns the kinds of the unfinished operations, and the output of `status` with the advised command's arguments. */
async function readStatus() {
  const [said, json] = [await moult('status dev'), await team.moult('status dev --json')];
  const { unfinished } = statusSchema.parse(JSON.parse(/^\{$[^]*^\}$/m.exec(json)?.[0] ?? json));
  return { said, kinds: unfinished.map(({ kind }) => kind), next: /^next: .*?moult (.+)$/m.exec(said)?.[1] };
}

/** Expects one unfinished operation, follows the advice of `status` until it has none, and expects a healthy, upgraded cluster with its data. */
async function finishAsAdvised(kind: string, size = 3): Promise<void> {
  let status = await readStatus();
  expect.soft(status.kinds).toEqual([kind]);
  for (let followed = 0; followed < maxAdvice && status.next !== undefined; followed += 1) {
    await moult(`${status.next.replace('"…"', 'advised')} --yes`);
    status = await readStatus();
  }
  expect(status).toMatchObject({ kinds: [], next: undefined });

  await using opened = await lab.openForObservation();
  const { nodes } = opened.reach;
  expect([nodes.length, (await lab.instances()).length]).toEqual([size, size]);
  const members = nodes.map(() => ({ answer: { healthy: true, voters: nodes, version: newVersion } }));
  expect(await opened.observationPorts.driver.look(nodes)).toMatchObject({ members, unsafe: [] });
  expect(await clusterValues(etcd, opened.reach).missing(kept)).toEqual([]);
  await applyRoleDenial(team, lab);
}

/** Begins a rotation, and freezes its first new member so that the run halts. Returns the output, and a function that thaws the member. */
async function haltRotation(by: TeamFolder) {
  const before = await lab.instances();
  const signal = async (name: string): Promise<void> => {
    const launched = (await lab.instances()).filter((id) => !before.includes(id));
    expect(launched).toHaveLength(1);
    await lab.rootOn(launched.join(), `systemctl kill --signal ${name} etcd`);
  };
  const line = `renew-certificates dev --reread --settings ${JSON.stringify(haltingSettings)}`;
  const said = log(line, await by.disturbMoult(line, /start-service .*✓/, () => signal('STOP'), 3));
  expectHalt({ said }, { step: 'prove' });
  return { said, thaw: () => signal('CONT') };
}

/** Matches a rollback as the next command, or as one of its alternatives. */
const rollbackAdvice = /moult rollback|^\s*rollback:/m;

async function expectNoRollback(): Promise<void> {
  const changes = lab.changes();
  expect.soft((await readStatus()).said).not.toMatch(rollbackAdvice);
  const said = await moult('rollback dev --yes', 4);
  expectReason({ said }, 'renewal-under-way');
  expect.soft(said).not.toMatch(rollbackAdvice);
  expect(lab.changes()).toEqual(changes);
}

beforeAll(async () => {
  const main = join((await checkOut(root, commit)).folder, 'packages/cli/src/embedded-main.ts');
  team = await TeamFolder.withCheckout();
  const imageStore = join(root, '.moult', `images-of-${commit}`);
  lab = await Laboratory.open(etcd, 0, [], { imageStore, strict: false });
  released = team.withProgram(['--conditions=@moult/source', '--import', import.meta.resolve('tsx'), main]);
  await defineSmallCluster(released, lab, { name: 'etcd', version: oldVersion });
  team.variables = released.variables;
  await team.edit('"bakeMs":10000,"canaryBakeMs":10000', '"bakeMs":2000,"canaryBakeMs":3000');
  await released.moult('apply dev --yes');
  await write(kept);
}, timeout);

afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await team[Symbol.asyncDispose]();
}, timeout);

describe(
  `operations that ${commit} began on one etcd cluster finish with today’s commands`,
  { timeout },
  () => {
    test('an upgrade that was killed while a node was down', async () => {
      await team.edit(oldVersion, newVersion);
      await released.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
      await released.killMoult('apply dev --yes', /attach-volume .*✓/);
      await finishAsAdvised('upgrade');
    });

    test('a halted rotation, which keeps the version although that commit advises a rollback', async () => {
      const { said, thaw } = await haltRotation(released);
      expect.soft(said).toMatch(rollbackAdvice);
      await expectNoRollback();
      await thaw();
      await finishAsAdvised('rotation');
    });

    test('today’s halted rotation keeps the version too', async () => {
      const { said, thaw } = await haltRotation(team);
      expect.soft(said).not.toMatch(rollbackAdvice);
      await expectNoRollback();
      await thaw();
      await finishAsAdvised('rotation');
    });

    test('a restore that was killed while its members held different data', async () => {
      const lost = new Map([['orders/2', 'open']]);
      await released.moult('backup dev');
      await write(lost);
      await released.killMoult('restore dev --yes', phrases.memberLoaded);
      await finishAsAdvised('restore');
      expect(await findMissing(lost)).toHaveLength(3);
    });

    test('a resize that was killed with four of five members', async () => {
      await team.edit('"volume":', '"nodes":5,"volume":');
      await released.killMoult('apply dev --yes', /promote-member .*✓/);
      await finishAsAdvised('resize', 5);
    });
  },
);
