import {
  CopyImageCommand,
  CreateImageCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  DescribeInstancesCommand,
  EC2Client,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { readHostKeys } from '@moult/aws';
import { findImage, withAllPages } from '@moult/aws/internal';
import { changeStatus, describeImage, tagList } from '@moult/image-builder/internal';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findLocalImageId } from '../../locate/pinned-image.js';
import { imageIdentity } from '../../definition/resolved.js';
import { type BuildCloud, type BuildProject, buildProject } from '../../testing/build-project.js';
import { resolved } from '../../testing/definitions.js';

const [homeRegion, farRegion, otherAccount] = ['eu-north-1', 'ap-south-1', '210987654321'];
const kmsKey = `arn:aws:kms:${homeRegion}:123456789012:key/images`;
const polling = { timeout: 120_000, interval: 200 };
let home: LocalCloud;
let far: LocalCloud;
let other: LocalCloud;
let seed = '';

const ec2 = ({ endpoint, region, credentials }: LocalCloud) =>
  withAllPages(new EC2Client({ endpoint, region, credentials }));

async function boot(cloud: LocalCloud, ImageId: string): Promise<string> {
  // Each cloud gets a VPC with its own CIDR block instead of the default VPC, because two local clouds on one host cannot use the same
  // block.
  const CidrBlock = cloud === home ? '10.213.1.0/24' : '10.213.2.0/24';
  const { Vpc } = await ec2(cloud).send(new CreateVpcCommand({ CidrBlock }));
  const { Subnet } = await ec2(cloud).send(new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock }));
  const one = {
    ImageId,
    SubnetId: Subnet?.SubnetId,
    InstanceType: 't3.small',
    MinCount: 1,
    MaxCount: 1,
  } as const;
  const id = (await ec2(cloud).send(new RunInstancesCommand(one))).Instances?.[0]?.InstanceId ?? '';
  const state = async () =>
    (await ec2(cloud).send(new DescribeInstancesCommand({ InstanceIds: [id] }))).Reservations?.[0]
      ?.Instances?.[0]?.State?.Name;
  await expect.poll(state, polling).toBe('running');
  return id;
}

async function available(imageId = ''): Promise<string> {
  await expect.poll(async () => (await describeImage(ec2(home), imageId))?.State, polling).toBe('available');
  return imageId;
}

/** Stands in for the builder, which takes minutes: the image is a copy of plain Debian with the builder's key and tags. */
const bake: BuildCloud['bake'] = async ({ definition }, settings) => {
  if (seed === '') {
    const InstanceId = await boot(home, home.baseImageId);
    const capture = new CreateImageCommand({ InstanceId, Name: 'seed', NoReboot: true });
    seed = await available((await ec2(home).send(capture)).ImageId);
  }
  const { name, version } = imageIdentity(definition);
  const own = { 'moult:image': name, 'moult:version': version, 'moult:status': 'tested' };
  const Tags = tagList({ ...own, 'moult:sources': 'etcd=url:3.5.16:0', 'moult:vpc-blocks': 'all' });
  const { ImageId } = await settings.ec2.send(
    new CopyImageCommand({
      SourceImageId: seed,
      SourceRegion: homeRegion,
      Name: `baked-${String(Date.now())}`,
      Encrypted: true,
      KmsKeyId: settings.kmsKey,
      TagSpecifications: [{ ResourceType: 'image', Tags }],
    }),
  );
  return { imageId: await available(ImageId), base: { imageId: home.baseImageId, name: 'debian' } };
};

const as = (first: LocalCloud, second = first): BuildCloud => ({
  account: first.accountId,
  ec2: (region) => Promise.resolve(ec2(region === homeRegion ? first : second)),
  bake,
});

/** Returns the image that `apply` would use in a cloud. */
async function imageIn(cloud: LocalCloud, project: BuildProject): Promise<string> {
  const [pinned] = await project.pins();
  const place = { account: cloud.accountId, region: cloud.region };
  const id = (pinned && (await findLocalImageId(ec2(cloud), pinned, place))) ?? '';
  expect(await findImage(ec2(cloud), imageIdentity(resolved('3.5.16')), id)).toMatchObject({
    kind: 'found',
    versions: { etcd: '3.5.16' },
    routesAllBlocks: true,
  });
  return id;
}

beforeAll(async () => {
  home = await LocalCloud.start({ strict: true, seed: 1, region: homeRegion, staleReads: 'off' });
  far = await LocalCloud.start({
    strict: true,
    seed: 1,
    region: farRegion,
    staleReads: 'off',
    baseImage: false,
    accountOf: home,
  });
  other = await LocalCloud.start({
    strict: true,
    seed: 1,
    region: homeRegion,
    staleReads: 'off',
    baseImage: false,
    accountId: otherAccount,
  });
});
afterAll(async () => {
  for (const cloud of [other, far, home]) await cloud[Symbol.asyncDispose]();
});

test('a second account copies the shared image, until it is revoked', async () => {
  const project = await buildProject();
  await project.define({ environments: { staging: { kmsKey }, prod: { account: otherAccount } } });
  await project.build(as(home), 'staging');
  await expect(project.build(as(other), 'prod')).rejects.toMatchObject({ reasons: ['image-not-found'] });
  await project.build(as(home));
  await project.build(as(other), 'prod', { locked: true });
  const original = await imageIn(home, project);
  expect(await imageIn(other, project)).not.toBe(original);
  await changeStatus(ec2(home), original, 'revoked');
  await expect(project.build(as(other), 'prod')).rejects.toMatchObject({ reasons: ['image-not-found'] });
});

test('an image that was pinned under the default key is not shared', async () => {
  const project = await buildProject();
  await project.define({});
  await project.build(as(home));
  await project.define({ environments: { staging: { kmsKey }, prod: { account: otherAccount } } });
  await expect(project.build(as(home))).rejects.toMatchObject({ reasons: ['request-rejected'] });
});

test('a second region gets a copy that apply finds, and that boots', async () => {
  const project = await buildProject();
  await project.define({ environments: { staging: {}, prod: { region: farRegion } } });
  await project.build(as(home, far));
  const copy = await imageIn(far, project);
  const instance = await boot(far, copy);
  expect(await readHostKeys(ec2(far), instance, { deadlineMs: 120_000, everyMs: 200 })).not.toEqual([]);
});
