import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CreateImageCommand, ModifyImageAttributeCommand, RunInstancesCommand } from '@aws-sdk/client-ec2';
import { CreateBucketCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { newClients } from '@moult/aws';
import { type Clients, closeClients } from '@moult/aws/internal';
import { builtInServices } from '@moult/cli/internal';
import { processFrontend } from '@moult/cli/internal/output';
import { listImages, tagList } from '@moult/image-builder/internal';
import { LocalCloud } from '@moult/local-cloud';
import { createMemoryHost } from '@moult/local-cloud/internal';
import { buildImages, defaultStateBucket, imageIdentity } from '@moult/operator/internal';
import { workspace } from '@moult/rehearsal';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const version = '3.5.30';
const definition = { name: 'orders', service: { name: 'etcd', version }, environments: { prod: {} } };
const polling = { timeout: 60_000, interval: 200 };

/** Runs `moult build --refresh` five times with empty images, and returns their ids, oldest first. */
async function refresh(cloud: LocalCloud, { ec2, ec2Reads }: Clients, folder: string): Promise<string[]> {
  const launch = { ImageId: cloud.baseImageId, InstanceType: 't3.small', MinCount: 1, MaxCount: 1 } as const;
  const InstanceId = (await ec2.send(new RunInstancesCommand(launch))).Instances?.[0]?.InstanceId ?? '';
  const [ids, frontend, say] = [[] as string[], processFrontend(), () => undefined];
  const context: Awaited<ReturnType<Parameters<typeof buildImages>[0]['open']>> = {
    frontend,
    say,
    signal: new AbortController().signal,
    now: () => new Date(),
    account: cloud.accountId,
    ec2: () => Promise.resolve(ec2Reads),
    bake: async (cluster, { tags }) => {
      await cloud.idle();
      const { name, version: Name } = imageIdentity(cluster.definition);
      const Tags = tagList({ ...tags, 'moult:image': name, 'moult:version': Name, 'moult:status': 'tested' });
      const { ImageId: imageId = '' } = await ec2.send(
        new CreateImageCommand({ InstanceId, Name, TagSpecifications: [{ ResourceType: 'image', Tags }] }),
      );
      await expect
        .poll(() => listImages(ec2Reads, { imageId }), polling)
        .toMatchObject([{ state: 'available' }]);
      ids.push(imageId);
      return { imageId, base: { imageId: cloud.baseImageId, name: 'debian' } };
    },
    [Symbol.dispose]: () => undefined,
  };
  const options = { refresh: true };
  const invocation = { args: [], options, environment: cloud.env, services: builtInServices, folder };
  const open = () => Promise.resolve(context);
  while (ids.length < 5) await buildImages({ invocation, environment: undefined, say, frontend, open });
  return ids;
}

async function storeCopiedBackup(cloud: LocalCloud, { s3 }: Clients, imageId: string): Promise<void> {
  const Bucket = defaultStateBucket(cloud.accountId, cloud.region);
  const manifest = {
    version: 1,
    id: '20200101-000000',
    environment: 'elsewhere',
    service: 'etcd',
    serviceVersion: version,
    release: 'orders',
    imageId,
    requiresLogin: true,
    at: '2020-01-01T00:00:00.000Z',
    expires: '2020-01-31T00:00:00.000Z',
    data: { kind: 'snapshot', bytes: 1 },
  };
  const Key = `moult/elsewhere/orders/backups/${manifest.id}/manifest.json`;
  await s3.send(new CreateBucketCommand({ Bucket }));
  await s3.send(new PutObjectCommand({ Bucket, Key, Body: JSON.stringify(manifest) }));
}

test('image prune removes a refreshed image only in its project, and keeps those of a backup and of other accounts', async () => {
  const host = () => Promise.resolve(createMemoryHost());
  await using cloud = await LocalCloud.start({ seed: 9, host, strict: true });
  const { endpoint, region, credentials } = cloud;
  const clients = newClients({ endpoint, region, credentials });
  onTestFinished(() => closeClients(clients));
  const folder = await mkdtemp(join(tmpdir(), 'moult-prune-'));
  const outside = await mkdtemp(join(tmpdir(), 'moult-outside-'));
  for (const one of [folder, outside]) onTestFinished(() => rm(one, { recursive: true }));
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
  );
  const [backedUp = '', shared, unused, spare, pinned] = await refresh(cloud, clients, folder);
  await storeCopiedBackup(cloud, clients, backedUp);
  const LaunchPermission = { Add: [{ UserId: '210987654321' }] };
  await clients.ec2.send(new ModifyImageAttributeCommand({ ImageId: shared, LaunchPermission }));
  const prune = async (cwd: string): Promise<unknown> => {
    const args = [join(workspace, 'packages/cli/dist/embedded-main.js'), 'image', 'prune', '--keep', '1'];
    return JSON.parse((await execa(process.execPath, args, { cwd, env: cloud.env })).stdout);
  };

  expect(JSON.stringify(await prune(outside))).not.toContain('"remove"');
  expect(await prune(folder)).toMatchObject({
    images: [
      { image: { imageId: pinned }, verdict: 'keep' },
      { image: { imageId: spare }, verdict: 'keep' },
      { image: { imageId: unused }, verdict: 'remove' },
      { image: { imageId: shared }, verdict: 'keep' },
      { image: { imageId: backedUp }, verdict: 'keep' },
    ],
  });
  const listIds = async () => (await listImages(clients.ec2Reads)).map(({ imageId }) => imageId);
  await expect.poll(listIds, polling).toEqual([pinned, spare, shared, backedUp]);
});
