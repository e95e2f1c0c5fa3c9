import { DescribeRouteTablesCommand, DescribeSubnetsCommand, DescribeVpcsCommand } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import { closeClients, listResources } from '@moult/aws/internal';
import { Waits } from '@moult/image-builder/internal';
import { LocalCloud } from '@moult/local-cloud';
import { expect, onTestFinished, test } from 'vitest';
import { provideBothImages } from '../rehearse/both-images.js';
import { plainUpgrade } from '../scenario/upgrade.js';
import { loadRehearsal } from '../service/rehearsals.js';
import { openBuildSubnet } from './build-subnet.js';
import { openCloud, type RehearsalCloud } from './rehearsal-cloud.js';

const ignore = (): void => undefined;

function open(): Promise<RehearsalCloud> {
  return openCloud({ cloud: 'local', latency: 'fast', seed: 1, region: 'us-east-1', say: ignore });
}

/** The CIDR block in which a rehearsal on this cloud would build its images. */
async function buildBlock(cloud: RehearsalCloud): Promise<string | undefined> {
  const show = { say: ignore, detail: ignore, waits: new Waits(() => 0) };
  const interrupts = { first: new AbortController().signal };
  const parts = { service: await loadRehearsal('consul-os'), scenario: plainUpgrade, show, interrupts };
  let subnet = '';
  const building = provideBothImages(parts, cloud, {
    freeBytes: () => 0,
    provideImage: (_, { subnetId }) => {
      subnet = subnetId ?? 'none';
      return Promise.reject(new Error('not built'));
    },
  });
  await expect(building).rejects.toThrow('not built');
  const { Subnets } = await cloud.clients.ec2Reads.send(new DescribeSubnetsCommand({ SubnetIds: [subnet] }));
  return Subnets?.[0]?.CidrBlock;
}

test('two rehearsals on one host build their images in different blocks, outside the default VPC', async () => {
  await using first = await open();
  await using second = await open();
  const blocks = [await buildBlock(first), await buildBlock(second)];
  for (const block of blocks) expect(block).toMatch(/^10\.140\.\d+\.0\/24$/);
  expect(blocks[0]).not.toBe(blocks[1]);
});

test('an account without a default VPC gets a public subnet for the builds, unless one is given', async () => {
  await using cloud = await LocalCloud.start({ seed: 1, baseImage: false, strict: true, defaultVpc: false });
  const clients = newClients({
    endpoint: cloud.endpoint,
    region: cloud.region,
    credentials: cloud.credentials,
  });
  onTestFinished(() => closeClients(clients));
  const { ec2Reads } = clients;
  const nothing = () => Promise.resolve();
  const account = {
    environment: 'test-01',
    expires: '2030-01-02T03:04:05Z',
    stateBucket: '',
    stateBucketOwner: '123456789012',
    keep: nothing,
    end: nothing,
  };
  const place = { clients, account, local: null };
  const needs = { given: undefined, instanceTypes: ['t3.small'], tags: {} };
  expect(await openBuildSubnet(place, { ...needs, given: 'subnet-01234567' })).toMatchObject({
    id: 'subnet-01234567',
  });
  {
    await using subnet = await openBuildSubnet(place, needs);
    const Filters = [{ Name: 'association.subnet-id', Values: [subnet.id ?? ''] }];
    const { RouteTables } = await ec2Reads.send(new DescribeRouteTablesCommand({ Filters }));
    expect(
      RouteTables?.[0]?.Routes?.find((one) => one.DestinationCidrBlock === '0.0.0.0/0')?.GatewayId,
    ).toMatch(/^igw-/);
    const kinds = (await listResources(ec2Reads, account.environment)).map(({ kind }) => kind);
    expect(kinds.sort()).toEqual(['internet-gateway', 'route-table', 'subnet', 'vpc']);
  }
  expect(await listResources(ec2Reads, account.environment)).toEqual([]);
  expect((await ec2Reads.send(new DescribeVpcsCommand({}))).Vpcs).toEqual([]);
});
