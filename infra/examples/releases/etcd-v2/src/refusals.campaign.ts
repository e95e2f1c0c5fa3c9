import { CreateTagsCommand, DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { expectReason, Laboratory, phrases, scripts, settingsWith, type CommandEnd } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import type { Reason } from '@moult/service';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ByHand } from './testing/by-hand.js';

const { v1, v2 } = scripts.etcd;

/** Output lines at which a creation may be killed. The choice varies between test runs. */
const createMoments = [/launch .*waits/, /attach-volume .*✓/, /start-service .*✓/];
/** Output lines at which an upgrade may be killed, with both versions running. */
const rollMoments = [/prove .*✓/, /retire-old .*✓/];
const seed = Number(process.env['MOULT_SEED'] ?? Math.floor(Math.random() * 1_000));
const pick = (moments: readonly RegExp[]): RegExp => moments[seed % moments.length] ?? /^/;

const bad = 'images/etcd/src/testing/never-healthy';
/** Deadline for the broken image to become healthy (ms), instead of the default of 15 minutes. */
const hopelessMs = 40_000;

const kept = 'as-it-was-written';
const values: ReadonlyMap<string, string> = new Map([
  ['precious', kept],
  ...Array.from({ length: 20 }, (_, at): [string, string] => [`kept/${String(at)}`, `value ${String(at)}`]),
]);

let lab: Laboratory;
let hand: ByHand;

beforeAll(async () => {
  process.stdout.write(`kills at ${String(pick(createMoments))} and ${String(pick(rollMoments))}\n`);
  lab = await Laboratory.open(etcd, seed, [bad]);
  hand = new ByHand(lab);
}, 420_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Queries each member for its server version and cluster version. */
async function versions(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  const said = opened.reach.nodes.map(async (node) => {
    const { server, cluster } = await (await connectToEtcd(opened.reach, node)).versions();
    return `${server} ${cluster}`;
  });
  return await Promise.all(said);
}

async function missing(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  return await clusterValues(etcd, opened.reach).missing(values);
}

const all = (version: string): readonly string[] => Array.from({ length: 3 }, () => version);

/** Finds the image of a version by its tags, as the commands do. */
async function imageOf(version: string): Promise<{ readonly id: string; readonly sources: string }> {
  const Filters = [
    { Name: 'tag:moult:image', Values: ['etcd'] },
    { Name: 'tag:moult:version', Values: [version] },
  ];
  const { Images = [] } = await lab.clients.ec2.send(
    new DescribeImagesCommand({ Owners: ['self'], Filters }),
  );
  const [image] = Images;
  const sources = image?.Tags?.find(({ Key }) => Key === 'moult:sources')?.Value ?? '';
  return { id: image?.ImageId ?? '', sources };
}

/** Sets a tag of an image, to change what the commands assume about it. */
async function tag(id: string, Key: string, Value: string): Promise<void> {
  await lab.clients.ec2.send(new CreateTagsCommand({ Resources: [id], Tags: [{ Key, Value }] }));
}

test('a killed creation is resumed by the same command', async () => {
  const killed = await lab.type([v1, 'create'], { killedAt: pick(createMoments) });
  expect(killed.code, killed.said).toBeNull();
  const end = await lab.type([v1, 'create']);
  expect(end.code, end.said).toBe(0);
  await using opened = await lab.openForObservation();
  await clusterValues(etcd, opened.reach).write(values);
  expect(await versions()).toEqual(all('3.4.23 3.4.0'));
}, 420_000);

/** Expects that an upgrade is refused for this reason, and returns its output. */
async function refused(reason: Reason): Promise<string> {
  const before = await lab.instancesByNode();
  const end: CommandEnd = await lab.type([v2, 'upgrade']);
  expect(end.code, end.said).toBe(4);
  expectReason(end, reason);
  // The upgrade must be refused before Terraform runs, so that not even the launch template gets a new version.
  expect(end.said).not.toContain(phrases.terraformProgress);
  expect(await lab.instancesByNode()).toEqual(before);
  expect(JSON.parse((await lab.type([v2, 'status', '--json'])).data)).toMatchObject({ situation: 'created' });
  return end.said;
}

describe('an upgrade is refused in one sentence, and no instance is touched:', () => {
  test('to 3.6, which is a minor version too far', async () => {
    const { id, sources } = await imageOf('v2');
    await tag(id, 'moult:sources', sources.replaceAll('3.5.16', '3.6.16'));
    try {
      expect(await refused('version-path')).toMatch(/etcd-1 .*3\.4\.23.* 3\.6\.16.* 3\.5\b/);
    } finally {
      await tag(id, 'moult:sources', sources);
    }
  }, 120_000);

  test('with a learner', async () => {
    const id = await hand.addLearner('etcd-1');
    try {
      expect(await refused('unsafe-setting')).toContain('learner = true');
    } finally {
      await hand.ctl('etcd-1', `member remove ${id}`);
    }
  }, 120_000);

  test('with an alarm', async () => {
    await hand.alarm('etcd-2', 'ACTIVATE');
    try {
      expect(await refused('unsafe-setting')).toContain('etcd-2: alarm = NOSPACE');
    } finally {
      await hand.alarm('etcd-2', 'DEACTIVATE');
    }
  }, 120_000);

  test('with data that differs between members', async () => {
    await hand.corrupt('etcd-3', kept, 'as-it-was-writteN');
    try {
      expect(await refused('unsafe-setting')).toMatch(
        /etcd-3: data = [0-9a-f]{8} .*etcd-1 [0-9a-f]{8}, etcd-2 [0-9a-f]{8}, etcd-3 [0-9a-f]{8}\./,
      );
    } finally {
      await hand.corrupt('etcd-3', 'as-it-was-writteN', kept);
    }
  }, 120_000);
});

describe('it is refused too', () => {
  test('with one member down, although the quorum would tolerate it', async () => {
    await hand.stop('etcd-2');
    try {
      expect(await refused('version-path')).toMatch(/etcd-1 .*3\.4\.23.* 3\.5\.16\D*etcd-2/);
    } finally {
      await hand.start('etcd-2');
    }
  }, 120_000);

  test('with members down that the quorum needs', async () => {
    await hand.stop('etcd-2');
    await hand.stop('etcd-3');
    try {
      expect(await refused('unhealthy-beyond-tolerance')).toContain('etcd-2');
    } finally {
      await hand.start('etcd-2');
      await hand.start('etcd-3');
    }
  }, 120_000);
});

test('a new image that never becomes healthy halts at the canary, which is rolled back with its data', async () => {
  const before = await lab.instancesByNode();
  const [good, sick] = [await imageOf('v2'), await imageOf('v2-never-healthy')];
  await tag(good.id, 'moult:version', 'v2-good');
  await tag(sick.id, 'moult:version', 'v2');
  try {
    const deadlinesMs = { 'start-service': hopelessMs, prove: hopelessMs };
    const env = { MOULT_SETTINGS: settingsWith({ deadlinesMs }) };
    const end = await lab.type([v2, 'upgrade'], { env });
    expect(end.code, end.said).toBe(3);
    const back = await lab.type([v2, 'rollback'], { env });
    expect(back.code, back.said).toBe(0);
  } finally {
    await tag(sick.id, 'moult:version', 'v2-never-healthy');
    await tag(good.id, 'moult:version', 'v2');
  }
  const after = await lab.instancesByNode();
  expect(Object.keys(before).filter((node) => before[node] !== after[node])).toHaveLength(1);
  expect(await versions()).toEqual(all('3.4.23 3.4.0'));
  expect(await missing()).toEqual([]);
}, 420_000);

test('killed half-way, it rolls back to 3.4, which is allowed while both versions run', async () => {
  const killed = await lab.type([v2, 'upgrade'], { killedAt: pick(rollMoments) });
  expect(killed.code, killed.said).toBeNull();
  expect(new Set(await versions())).toEqual(new Set(['3.4.23 3.4.0', '3.5.16 3.4.0']));
  const back = await lab.type([v2, 'rollback']);
  expect(back.code, back.said).toBe(0);
  expect(await versions()).toEqual(all('3.4.23 3.4.0'));
  expect(await missing()).toEqual([]);
}, 420_000);

test('destroyed with its data, nothing is left', async () => {
  expect((await lab.type([v2, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
}, 180_000);
