import { setTimeout as sleep } from 'node:timers/promises';
import { etcd } from '@moult/etcd-probe/service';
import {
  expectReasons,
  imageStore,
  killsAround,
  Laboratory,
  settingsWith,
  type CommandEnd,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

/** The steps of a node's replacement, in order. The last three before `retire-old` only wait for the instance. */
const moments = [
  ...['launch', 'save-snapshot', 'take-down', 'detach-volume', 'move-address'].flatMap((step) =>
    killsAround(step),
  ),
  ...['snapshot-volume', 'attach-volume'].flatMap((step) => killsAround(step)),
  ...['mount-volume', 'start-service', 'prove'].flatMap((step) => killsAround(step, 'wait')),
  ...killsAround('retire-old'),
];

const values = new Map(Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]));

let team: TeamFolder;
let lab: Laboratory;

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000), [], { imageStore });
  await createSmallCluster(team, lab, 'etcd');
  await using cluster = await lab.openForObservation();
  await clusterValues(etcd, cluster.reach).write(values);
}, 900_000);

afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await team[Symbol.asyncDispose]();
});

async function apply(interference: Parameters<Laboratory['type']>[1] = {}): Promise<CommandEnd> {
  return lab.type(
    ['packages/cli/dist/embedded-main.js', 'apply', 'dev', '--yes', '--settings', settingsWith()],
    {
      ...interference,
      folder: team.path,
      env: await team.authorize('apply dev'),
    },
  );
}

/** Expects that every instance is new, that volumes and data are kept, and that nothing is left over or pending. */
async function expectReplaced(instances: readonly string[], volumes: object): Promise<void> {
  await team.moult('plan dev');
  expect((await lab.instances()).filter((id) => instances.includes(id))).toEqual([]);
  expect(await lab.volumes()).toEqual(volumes);
  expect(await lab.census()).toMatchObject({ instance: 3, volume: 3, 'root volume': 3 });
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
  // Negative control: a key that was never written is missing on every member.
  expect(await clusterValues(etcd, cluster.reach).missing(new Map([['kept/no', 'x']]))).toHaveLength(3);
}

test('an apply that is killed before and after every step ends like an uninterrupted one', async () => {
  const [instances, volumes] = [await lab.instances(), await lab.volumes()];
  await team.edit('"volume"', '"instanceType":"t3.medium","volume"');
  for (const moment of moments) {
    const end = await apply({ endsAt: moment });
    expect(end.code, `${moment.fact} of ${moment.step}: ${end.said}`).toBeNull();
  }
  const last = await apply();
  expect(last.code, last.said).toBe(0);
  await expectReplaced(instances, volumes);
}, 2_400_000);

test('an apply that is frozen before a call changes nothing once another has finished', async () => {
  const [instances, volumes] = [await lab.instances(), await lab.volumes()];
  await team.edit('t3.medium', 't3.small');
  const endsAt = {
    when: 'written',
    fact: 'effect-intended',
    step: 'detach-volume',
    signal: 'SIGSTOP',
  } as const;
  let first: Promise<CommandEnd> | undefined;
  const pid = await new Promise<number>((frozen, never) => {
    first = apply({
      endsAt,
      onLine: (line, child) => {
        if (line === 'SIGSTOP to itself') frozen(child.pid);
      },
    });
    void first.then(({ said }) => never(new Error(`It ended and was never frozen: ${said}`)));
  });
  // The second command is refused until the frozen one's lease and its margin have expired.
  const until = Date.now() + 60_000;
  let second = await apply();
  while (second.reasons.includes('busy') && Date.now() < until) {
    await sleep(2_000);
    second = await apply();
  }
  const calls = lab.changes();
  process.kill(pid, 'SIGCONT');
  const { code, said = '' } = (await first) ?? {};
  expect(second.code, second.said).toBe(0);
  expect(code, said).toBe(3);
  expectReasons({ said }, ['overtaken']);
  expect(lab.changes()).toEqual(calls);
  await expectReplaced(instances, volumes);
}, 900_000);
