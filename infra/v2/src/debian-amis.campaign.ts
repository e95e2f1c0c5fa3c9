import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { consulService } from '@moult/cli';
import { Laboratory, scripts, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.consul;

/** Two regions of one account, whose base images have the services and users of Debian's AMIs. */
let home: Laboratory;
let abroad: Laboratory;
const opened: Laboratory[] = [];
let cidr: { readonly home: string; readonly abroad: string };

beforeAll(async () => {
  const block = async (): Promise<string> => `10.${String(await takeBlock(64, 26))}.0.0/16`;
  cidr = { home: await block(), abroad: await block() };
  home = await Laboratory.open(consulService, 1, [], { baseImages: 'debian-amis' });
  opened.unshift(home);
  abroad = await Laboratory.open(consulService, 2, [], {
    baseImages: 'debian-amis',
    region: 'eu-west-1',
    accountOf: home.cloud,
  });
  opened.unshift(abroad);
});

afterAll(async () => {
  // Close the laboratories in reverse order, because the first one hosts the simulated account that both regions share.
  for (const lab of opened) await lab[Symbol.asyncDispose]();
});

/** Runs a command in one of the regions, and expects it to succeed. */
async function succeeds(lab: Laboratory, args: readonly [script: string, ...string[]]): Promise<void> {
  const env = { MOULT_CIDR: lab === home ? cidr.home : cidr.abroad };
  const { code, said } = await lab.type(args, { env });
  expect(code, said).toBe(0);
}

const values = new Map([['kept/across', 'releases and regions']]);

async function missing(lab: Laboratory): Promise<readonly string[]> {
  await using cluster = await lab.openForObservation();
  return await clusterValues(consulService, cluster.reach).missing(values);
}

/** The names of the images' base images. */
async function bases(): Promise<readonly string[]> {
  const { ec2Reads } = home.clients;
  const { Images: own = [] } = await ec2Reads.send(new DescribeImagesCommand({ Owners: ['self'] }));
  const tags = own.flatMap(({ Tags = [] }) => Tags.filter(({ Key }) => Key === 'moult:base'));
  const ImageIds = tags.map(({ Value = '' }) => Value);
  const { Images = [] } = await ec2Reads.send(new DescribeImagesCommand({ ImageIds }));
  return Images.map(({ Name = '' }) => Name).sort();
}

test('images from Debian’s AMIs carry a cluster with its data to the next release and back', async () => {
  expect(await bases()).toEqual(['debian-11-amd64-ami-local-cloud', 'debian-12-amd64-ami-local-cloud']);
  await succeeds(home, [v1, 'create']);
  {
    await using cluster = await home.openForObservation();
    await clusterValues(consulService, cluster.reach).write(values);
  }
  for (const command of ['upgrade', 'rollback']) {
    const volumes = await home.volumes();
    await succeeds(home, [v2, command]);
    expect(await home.volumes()).toEqual(volumes);
    expect(await missing(home)).toEqual([]);
  }
});

test('creating and destroying a cluster in another region leaves the first intact', async () => {
  const instances = await home.instances();
  await succeeds(abroad, [v1, 'create']);
  await succeeds(home, [v1, 'status']);
  await succeeds(abroad, [v1, 'destroy', '--yes', '--delete-data']);
  await expect.poll(() => abroad.census(), { timeout: 20_000 }).toEqual({});
  expect(await home.instances()).toEqual(instances);
  // The IAM role of the first region's cluster must still exist, so that the upgrade's new instances can boot with it.
  await succeeds(home, [v2, 'upgrade']);
  expect(await missing(home)).toEqual([]);
});
