import { join } from 'node:path';
import {
  CreateLaunchTemplateCommand,
  CreateLaunchTemplateVersionCommand,
  DeregisterImageCommand,
  RunInstancesCommand,
  StopInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { findImage } from '@moult/aws/internal';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition, prune } from '@moult/image-builder';
import {
  changeStatus,
  listImages,
  type ImageStatus,
  type LoadedDefinition,
  type RefusalKind,
} from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from './testing/cluster.js';
import { inventory } from './testing/nothing-left.js';

let testbed: Testbed;
let light: LoadedDefinition;
/** The ids of the test's v1 images, oldest first. */
let old: string[];
let newer: string;

const version = (name: string): LoadedDefinition => ({
  ...light,
  definition: { ...light.definition, version: name },
});

beforeAll(async () => {
  testbed = await startTestbed();
  light = await loadDefinition(join(import.meta.dirname, 'testing/light'));
  old = [];
  for (let made = 0; made < 5; made += 1)
    old.push((await bake(testbed, version('v1'), { mode: 'force' })).imageId);
  newer = (await bake(testbed, version('v2'))).imageId;
});

afterAll(() => testbed[Symbol.asyncDispose]());

const nth = (index: number): string => old[index] ?? '';

/** Waits until an image is listed with this status. The status is a tag, and EC2's tags are eventually consistent. */
const shown = (imageId: string, status: ImageStatus) =>
  eventually(
    `${imageId} as ${status}`,
    () => listImages(testbed.ec2, { imageId }),
    ([image]) => image?.status === status,
  );

/** The verdict of a pruning dry run for each image. */
async function verdicts(keep = 1): Promise<Record<string, string>> {
  const { images } = await prune(testbed.ec2, { keep, dryRun: true });
  return Object.fromEntries(images.map(({ image, verdict }) => [image.imageId, verdict]));
}

const eventuallyPrune = (imageId: string, verdict: 'keep' | 'remove') =>
  eventually(`${imageId}: ${verdict}`, verdicts, (all) => all[imageId] === verdict);

/** Matches a refusal with this code, whose message contains the given data in this order. */
const refusal = (kind: RefusalKind, ...data: readonly string[]): object => ({
  kind,
  message: expect.stringMatching(data.join('.*')) as unknown,
});

test('built images have the status tested, are listed newest first, and are found by name, version and status', async () => {
  const all = await listImages(testbed.ec2, { name: 'light' });
  expect(all.map(({ imageId }) => imageId)).toEqual([newer, ...[...old].reverse()]);
  expect(all.map(({ status }) => status)).toEqual(all.map(() => 'tested'));
  expect(await listImages(testbed.ec2, { name: 'light', version: 'v2', status: 'tested' })).toHaveLength(1);
  expect(await listImages(testbed.ec2, { name: 'dark' })).toEqual([]);
});

test('a tested image is promoted once and cannot be demoted', async () => {
  expect(await changeStatus(testbed.ec2, nth(2), 'released')).toMatchObject({ status: 'released' });
  await shown(nth(2), 'released');
  for (const to of ['released', 'tested', 'candidate'] as const) {
    await expect(changeStatus(testbed.ec2, nth(2), to)).rejects.toMatchObject(
      refusal('catalogue', nth(2), 'released', to),
    );
  }
});

test('a candidate image cannot be promoted', async () => {
  const contents = new Map([...light.contents, ['test.sh', Buffer.from('exit 1')]]);
  const failing = bake(testbed, { ...version('v3'), contents }, { keepOnFailure: true });
  await expect(failing).rejects.toMatchObject(refusal('image-test', '"test"'));
  const [candidate] = await eventually(
    'the candidate',
    () => listImages(testbed.ec2, { version: 'v3' }),
    (found) => found.length === 1,
  );
  const id = candidate?.imageId ?? '';
  await expect(changeStatus(testbed.ec2, id, 'released')).rejects.toMatchObject(
    refusal('catalogue', id, 'candidate', 'released'),
  );
  expect(await findImage(testbed.ec2, { name: 'light', version: 'v3' })).toMatchObject({
    kind: 'none',
    because: expect.stringMatching(`light v3.*${id}.*candidate`) as unknown,
  });
});

test('a revoked image is never selected for a rollout, and stays revoked', async () => {
  const wanted = { name: 'light', version: 'v2' };
  expect(await findImage(testbed.ec2, wanted)).toMatchObject({ kind: 'found', image: { id: newer } });
  await changeStatus(testbed.ec2, newer, 'revoked');
  await eventually(
    'nothing to be found',
    () => findImage(testbed.ec2, wanted),
    ({ kind }) => kind === 'none',
  );
  expect(await findImage(testbed.ec2, wanted)).toMatchObject({
    because: expect.stringMatching(`light v2.*${newer}.*revoked`) as unknown,
  });
  await expect(changeStatus(testbed.ec2, newer, 'released')).rejects.toMatchObject(
    refusal('catalogue', newer, 'revoked', 'released'),
  );
  await expect(changeStatus(testbed.ec2, 'ami-0123456789abcdef0', 'revoked')).rejects.toMatchObject(
    refusal('catalogue', 'ami-0123456789abcdef0'),
  );
});

test('pruning keeps images that are in use, in any launch template version, promoted or newest', async () => {
  const LaunchTemplateName = 'light';
  const named = (ImageId: string) => ({ LaunchTemplateName, LaunchTemplateData: { ImageId } });
  await testbed.ec2.send(new CreateLaunchTemplateCommand(named(nth(0))));
  await testbed.ec2.send(new CreateLaunchTemplateVersionCommand(named(nth(4))));
  const run = { InstanceType: 't3.small', MinCount: 1, MaxCount: 1, SubnetId: testbed.subnetId } as const;
  const { Instances = [] } = await testbed.ec2.send(new RunInstancesCommand({ ...run, ImageId: newer }));
  const InstanceIds = Instances.flatMap(({ InstanceId }) => InstanceId ?? []);
  await eventuallyPrune(newer, 'keep');
  await testbed.cloud.idle();
  await testbed.ec2.send(new StopInstancesCommand({ InstanceIds }));
  await testbed.cloud.idle();
  // Pruning must keep the oldest image, because the launch template's first version refers to it and a rollback would need it.
  await eventuallyPrune(nth(0), 'keep');
  await eventuallyPrune(newer, 'keep');
  // The newest image is kept because a launch template uses it, so `keep: 1` retains the second newest.
  expect(await verdicts()).toMatchObject({
    [nth(1)]: 'remove',
    [nth(2)]: 'keep',
    [nth(3)]: 'keep',
    [nth(4)]: 'keep',
  });
  await testbed.ec2.send(new TerminateInstancesCommand({ InstanceIds }));
  await testbed.cloud.idle();
  await eventuallyPrune(newer, 'remove');
});

test('pruning removes the others with their snapshots, and nothing else', async () => {
  const before = await inventory(testbed.ec2);
  await prune(testbed.ec2, { keep: 1, dryRun: false });
  const gone = [nth(1), newer];
  const after = await eventually(
    'the others to be gone',
    () => inventory(testbed.ec2),
    ({ images = [], snapshots = [] }) =>
      !images.some((id) => gone.includes(id)) && snapshots.length < (before['snapshots']?.length ?? 0) - 1,
  );
  expect(after['images']).toEqual(before['images']?.filter((id) => !gone.includes(id)));
  expect(after['snapshots']).toHaveLength(after['images']?.length ?? 0);
  expect(Object.keys(await verdicts())).toEqual(expect.arrayContaining([nth(0), nth(2), nth(3), nth(4)]));
});

test('the next pruning removes what an interrupted pruning left of an image', async () => {
  const before = await inventory(testbed.ec2);
  // Simulates a process that was killed between DeregisterImage and DeleteSnapshot.
  await testbed.ec2.send(new DeregisterImageCommand({ ImageId: nth(3) }));
  await eventually(
    'the image to be gone',
    () => inventory(testbed.ec2),
    ({ images = [] }) => !images.includes(nth(3)),
  );
  expect((await inventory(testbed.ec2))['snapshots']).toEqual(before['snapshots']);
  const { orphanSnapshots } = await prune(testbed.ec2, { keep: 1, dryRun: false });
  expect(orphanSnapshots).toEqual([
    { snapshotId: expect.stringMatching(/^snap-/) as string, name: 'light', version: 'v1' },
  ]);
  const [gone] = orphanSnapshots;
  await eventually(
    'the snapshot to be gone',
    () => inventory(testbed.ec2),
    ({ snapshots = [] }) => !snapshots.includes(gone?.snapshotId ?? ''),
  );
  const after = await inventory(testbed.ec2);
  expect(after['snapshots']).toHaveLength(after['images']?.length ?? 0);
  expect((await prune(testbed.ec2, { keep: 1, dryRun: false })).orphanSnapshots).toEqual([]);
});
