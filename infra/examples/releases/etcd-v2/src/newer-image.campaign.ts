import { CreateTagsCommand, DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { createBuildSubnet, imageBuilder, Laboratory, scripts } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v2 } = scripts.etcd;

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000));
  const subnet = await createBuildSubnet(lab.clients.ec2);
  // Use Debian's package, because tests do not download from etcd's upstream.
  const newest = [imageBuilder, 'build', 'images/etcd/v3', '--source', 'debian', '--subnet', subnet] as const;
  for (const command of [newest, [v2, 'create']] as const) {
    const end = await lab.type(command);
    if (end.code !== 0) throw new Error(end.said);
  }
}, 900_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Changes an image's version tag, by which releases find it. */
async function rename(version: string, to: string): Promise<void> {
  const Filters = [
    { Name: 'tag:moult:image', Values: ['etcd'] },
    { Name: 'tag:moult:version', Values: [version] },
  ];
  const { Images = [] } = await lab.clients.ec2.send(
    new DescribeImagesCommand({ Owners: ['self'], Filters }),
  );
  const Resources = Images.flatMap(({ ImageId }) => ImageId ?? []);
  expect(Resources).toHaveLength(1);
  await lab.clients.ec2.send(
    new CreateTagsCommand({ Resources, Tags: [{ Key: 'moult:version', Value: to }] }),
  );
}

async function servers(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  const said = opened.reach.nodes.map(
    async (node) => (await (await connectToEtcd(opened.reach, node)).versions()).server,
  );
  return await Promise.all(said);
}

test('a newer etcd in the image of a release reaches its cluster by plan and upgrade, with its data', async () => {
  {
    await using cluster = await lab.openForObservation();
    await clusterValues(etcd, cluster.reach).write(values);
  }
  expect(await servers()).toEqual(['3.5.16', '3.5.16', '3.5.16']);
  await rename('v2', 'v2-older');
  await rename('v3', 'v2');

  try {
    const planned = await lab.type([v2, 'plan']);
    expect(planned.said).toContain('3.5.30');
    expect(planned.code).toBe(2);
    const end = await lab.type([v2, 'upgrade']);
    expect(end.code, end.said).toBe(0);
    await lab.expectConverged();
  } finally {
    // Restore the image's version tag, because other tests reuse the image.
    await rename('v2', 'v3');
    await rename('v2-older', 'v2');
  }

  expect(await servers()).toEqual(['3.5.30', '3.5.30', '3.5.30']);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
}, 900_000);
