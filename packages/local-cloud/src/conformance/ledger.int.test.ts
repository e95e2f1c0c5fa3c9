import {
  AttachVolumeCommand,
  CreateImageCommand,
  CreateSnapshotCommand,
  CreateVolumeCommand,
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeInternetGatewaysCommand,
  DescribeKeyPairsCommand,
  DescribeSecurityGroupsCommand,
  DescribeSnapshotsCommand,
  DescribeTagsCommand,
  DescribeVolumesCommand,
  DescribeVpcsCommand,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { runKey } from './ledger.js';
import { makePlace } from './place.js';
import { openTarget, type Target } from './target.js';
import { eventually } from './wait.js';

// These tests cover the cleanup of conformance tests, whose leftover resources would cost money on AWS. The same code runs on every
// backend, so they can run locally.

/** Counts the resources of each kind that the suite creates, excluding base images and default networks. */
async function countResources({ ec2 }: Target): Promise<Record<string, number>> {
  const { Reservations = [] } = await ec2.send(new DescribeInstancesCommand({}));
  const instances = Reservations.flatMap(({ Instances = [] }) => Instances);
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Owners: ['self'] }));
  const { Snapshots = [] } = await ec2.send(new DescribeSnapshotsCommand({ OwnerIds: ['self'] }));
  const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand({}));
  return {
    instances: instances.filter(({ State }) => State?.Name !== 'terminated').length,
    images: Images.length,
    snapshots: Snapshots.length,
    volumes: Volumes.length,
    ...(await networksThere(ec2)),
  };
}

async function networksThere(ec2: EC2Client): Promise<Record<string, number>> {
  const { Vpcs = [] } = await ec2.send(new DescribeVpcsCommand({}));
  const { SecurityGroups = [] } = await ec2.send(new DescribeSecurityGroupsCommand({}));
  const { InternetGateways = [] } = await ec2.send(new DescribeInternetGatewaysCommand({}));
  const { KeyPairs = [] } = await ec2.send(new DescribeKeyPairsCommand({}));
  return {
    vpcs: Vpcs.filter(({ IsDefault }) => IsDefault !== true).length,
    groups: SecurityGroups.filter(({ GroupName }) => GroupName !== 'default').length,
    gateways: InternetGateways.length,
    keys: KeyPairs.length,
  };
}
const nothing = {
  instances: 0,
  images: 0,
  snapshots: 0,
  volumes: 0,
  vpcs: 0,
  groups: 0,
  gateways: 0,
  keys: 0,
};

/** Creates the resources that a test could leave behind if it failed midway. */
async function leaveAll(target: Target): Promise<void> {
  const { ec2 } = target;
  const place = await makePlace(target, 61);
  await place.newGroup('left');
  const { InstanceId } = await place.runUp({
    BlockDeviceMappings: [{ DeviceName: '/dev/sdh', Ebs: { VolumeSize: 1, DeleteOnTermination: false } }],
  });
  const { VolumeId } = await ec2.send(new CreateVolumeCommand({ AvailabilityZone: place.zone, Size: 1 }));
  await eventually('the volume attaches', () =>
    ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdf' })).then(
      () => true,
      () => undefined,
    ),
  );
  await ec2.send(new CreateSnapshotCommand({ VolumeId }));
  await ec2.send(new CreateImageCommand({ InstanceId, Name: `left-${Date.now()}` }));
}

/** EC2's names of the resource types that are tagged with their run. */
const kinds = [
  'instance',
  'image',
  'snapshot',
  'volume',
  'vpc',
  'subnet',
  'security-group',
  'internet-gateway',
];

async function taggedTypes({ ec2 }: Target): Promise<ReadonlySet<string | undefined>> {
  const Filters = [{ Name: 'key', Values: [runKey] }];
  const { Tags = [] } = await ec2.send(new DescribeTagsCommand({ Filters }));
  return new Set(Tags.map(({ ResourceType }) => ResourceType));
}

test("a failed test's resources are tagged, and removed when the target is closed", async () => {
  await using target = await openTarget('memory');
  expect(await countResources(target)).toEqual(nothing);
  await leaveAll(target);
  await eventually('something of every kind', async () =>
    Object.values(await countResources(target)).every((count) => count > 0) ? true : undefined,
  );
  // DescribeTags may lag behind DescribeVolumes.
  await eventually('everything has its tag', async () => {
    const types = await taggedTypes(target);
    return kinds.every((kind) => types.has(kind)) ? true : undefined;
  });
  await target.ledger.clear();
  expect(
    await eventually('nothing is there', async () => {
      const left = await countResources(target);
      return Object.values(left).every((count) => count === 0) ? left : undefined;
    }),
  ).toEqual(nothing);
});

test('a setup that fails halfway is cleaned up too', async () => {
  await using target = await openTarget('memory');
  // Make the setup fail in `findRunnerCidrs`, when the VPC, its gateway, its subnets and a security group already exist.
  const failing: Target = {
    ...target,
    runnerCidrs: () => Promise.reject(new Error('nobody knows where this runs')),
  };
  await expect(makePlace(failing, 55)).rejects.toThrow('nobody knows');
  expect((await countResources(target)).vpcs).toBe(1);
  await target.ledger.clear();
  expect(await countResources(target)).toEqual(nothing);
});

test('a resource that cannot be removed is reported, and the rest are still removed', async () => {
  await using target = await openTarget('memory');
  await makePlace(target, 56);
  // Add the base image to the resources to clean up. It belongs to another account, so its removal fails.
  target.ledger.made.images.push(target.imageId);
  await expect(target.ledger.clear()).rejects.toThrow('Some test resources could not be removed');
  expect(await countResources(target)).toEqual(nothing);
});
