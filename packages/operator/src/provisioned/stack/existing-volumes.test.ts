import { EC2Client } from '@aws-sdk/client-ec2';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { awsClients } from '../../testing/aws-clients.js';
import {
  describeDataVolumes,
  grownLines,
  tagVolumesWithBlock,
  tagVolumesWithPlacements,
} from './existing-volumes.js';
import { fitToVolumes } from './volume-changes.js';

const sent: object[] = [];

/** An account with these volumes. */
function account(sizes: Readonly<Record<string, number>>): { readonly ec2Reads: EC2Client } {
  const ec2Reads = new EC2Client({ region: 'us-east-1' });
  const Volumes = Object.entries(sizes).map(([VolumeId, Size]) => ({ VolumeId, Size }));
  ec2Reads.send = (command: { readonly input: object }) => {
    sent.push(command.input);
    return Promise.resolve({ Volumes });
  };
  return { ec2Reads };
}

test('a volume that was enlarged by hand keeps its size, and a smaller one grows', async () => {
  const volumes = { 'consul-1': 'vol-1', 'consul-2': 'vol-2', 'consul-3': 'vol-3' };
  const clients = account({ 'vol-1': 20, 'vol-2': 8 });
  const existing = await describeDataVolumes(clients, volumes);
  const sizesAt = (dataVolumeGiB: number) =>
    fitToVolumes({ dataVolumeGiB } as ClusterSpec, existing, 'modified').volumeSizes;
  expect(sizesAt(8)).toEqual({ 'consul-1': 20 });
  expect(sizesAt(24)).toBeUndefined();
  expect(grownLines({ volumeSizes: { 'consul-1': 20 }, dataVolumeGiB: 8 })).toEqual([
    'the data volume of consul-1 has 20 GiB instead of 8, and keeps that size',
  ]);
});

// Safety rule: the tag must be correct, because a cluster that reuses kept data is created in the CIDR block that its volumes are tagged
// with.
test('an imported volume is tagged with the current CIDR block', async () => {
  sent.length = 0;
  await tagVolumesWithBlock(account({}), { adopt: { 'consul-1': 'vol-1' }, cidr: '10.7.0.0/16' }, []);
  expect(sent).toEqual([{ Resources: ['vol-1'], Tags: [{ Key: 'moult:block', Value: '10.7.0.0/16' }] }]);
});

// Safety rule: the CIDR block tag of a volume must be corrected, because a killed creation may have chosen a different block.
test('a volume of the state that names another block is corrected, and the others are left alone', async () => {
  const tagged: object[] = [];
  const volume = (VolumeId: string, Value: string) => ({ VolumeId, Tags: [{ Key: 'moult:block', Value }] });
  const clients = awsClients({
    DescribeVolumesCommand: { Volumes: [volume('vol-1', '10.6.0.0/16'), volume('vol-2', '10.7.0.0/16')] },
    CreateTagsCommand: (input: object) => {
      tagged.push(input);
      return {};
    },
  });
  await tagVolumesWithBlock(clients, { cidr: '10.7.0.0/16' }, ['vol-1', 'vol-2', 'vol-gone']);
  expect(tagged).toEqual([{ Resources: ['vol-1'], Tags: [{ Key: 'moult:block', Value: '10.7.0.0/16' }] }]);
});

// Safety rule: Terraform does not update the tags of an existing volume, and they determine where kept data is reused.
test("in an existing VPC, a volume is tagged with its node's placement unless the tags are current", async () => {
  sent.length = 0;
  const spec = {
    cluster: 'consul',
    cidr: '10.0.0.0/16',
    zones: ['a', 'b', 'c'],
    nodes: 3,
    network: {
      subnets: { a: 'subnet-a', b: 'subnet-b', c: 'subnet-c' },
      serviceAddresses: { 'consul-1': '10.0.0.9', 'consul-2': '10.0.1.9', 'consul-3': '10.0.2.9' },
    },
    adopt: { 'consul-1': 'vol-1' },
  } as unknown as ClusterSpec;
  const places = {
    'consul-2': { volume: 'vol-2', subnet: 'subnet-b', address: '10.0.1.9' },
    'consul-3': { volume: 'vol-3', subnet: 'subnet-c', address: '10.0.2.8' },
  };
  await tagVolumesWithPlacements(account({}), spec, { places: { places, hold: 'nothing' } });
  const tags = (subnet: string, address: string) => [
    { Key: 'moult:subnet', Value: subnet },
    { Key: 'moult:service-address', Value: address },
  ];
  expect(sent).toEqual([
    { Resources: ['vol-1'], Tags: tags('subnet-a', '10.0.0.9') },
    { Resources: ['vol-3'], Tags: tags('subnet-c', '10.0.2.9') },
  ]);
});

test('a throughput that the definition does not name falls only as far as its IOPS require', () => {
  const fit = (more: object) =>
    fitToVolumes(
      { volumeType: 'gp3', ...more } as ClusterSpec,
      new Map([['kv-1', { Throughput: 1_000 }]]),
      'modified',
    ).volumeThroughput;
  expect([{}, { volumeIops: 4_000 }, { volumeThroughput: 200 }].map(fit)).toEqual([750, undefined, 200]);
});

test('Terraform never gets a throughput that was raised by hand beyond the range of its provider', () => {
  const volumes = new Map([['kv-1', { VolumeType: 'gp3', Iops: 8_000, Throughput: 2_000 } as const]]);
  const wanted = { volumeType: 'gp3', volumeIops: 6_000, dataVolumeGiB: 100 } as ClusterSpec;
  const spec = { ...wanted, cluster: 'kv', cidr: '10.7.0.0/16', nodes: 3, zones: ['a', 'b', 'c'] };
  expect(fitToVolumes(spec, volumes, 'modified').volumeThroughput).toBe(1_000);
  expect(fitToVolumes({ ...spec, volumeThroughput: 500 }, volumes, 'kept')).not.toHaveProperty(
    'volumeThroughput',
  );
});
