import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { thisProcess } from '@moult/aws/internal';
import { expect, onTestFinished, test } from 'vitest';
import { build } from './build.js';
import { tags } from './build/tags.js';
import { contentDigest } from './definition/digest.js';
import { checkDefinition } from './definition/load.js';
import { builderRecipe } from './steps/clean-script.js';
import { ec2Error, fakeEc2 } from './testing/fake-ec2.js';

/** Runs a build against a fake EC2 that has the unchanged image encrypted with `existingKey` and rejects the first write call. */
async function buildWith(existingKey: string) {
  const folder = await mkdtemp(join(tmpdir(), 'moult-builder-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const definition = {
    name: 'plain',
    version: 'v1',
    base: { name: 'debian', owners: ['amazon'] },
    tests: [{ script: 'ok.sh' }],
  };
  const contents = new Map([['ok.sh', Buffer.from('true\n')]]);
  const loaded = await checkDefinition(definition, { file: 'image.ts', folder, contents });
  const base = { imageId: 'ami-1', name: 'debian', rootDevice: '/dev/xvda' };
  const digest = contentDigest(loaded, { base, sources: [], recipe: builderRecipe });
  const image = {
    ImageId: 'ami-1',
    Name: 'debian',
    State: 'available',
    CreationDate: '2030-01-01T00:00:00Z',
    Tags: tags({ 'moult:status': 'tested', 'moult:digest': digest }),
    BlockDeviceMappings: [{ Ebs: { SnapshotId: 'snap-1' } }],
  };
  const { ec2, calls } = fakeEc2(({ action, input }) => {
    if (action === 'ImportKeyPair') throw new Error('a build has started');
    if (action.startsWith('DescribeInstanceType')) throw ec2Error('UnauthorizedOperation');
    if (JSON.stringify(input).includes('moult:build')) return {};
    return { Images: [image], Snapshots: [{ KmsKeyId: existingKey }], Subnets: [{ SubnetId: 'subnet-1' }] };
  });
  const result = build(loaded, {
    ec2,
    mode: 'publish',
    watch: () => undefined,
    cacheDir: folder,
    logDir: folder,
    subnetId: 'subnet-1',
    admit: '203.0.113.7/32',
    keepOnFailure: false,
    environment: {},
    owner: thisProcess(),
    now: () => new Date(),
    kmsKey: 'wanted',
    tags: { team: 'payments' },
  });
  return { result, calls };
}

test("reuses an unchanged image regardless of the user's tags", async () => {
  expect(await (await buildWith('wanted')).result).toMatchObject({ outcome: 'found' });
});

test('an unchanged image under another key is built again, with the tags', async () => {
  const { result, calls } = await buildWith('default');
  await expect(result).rejects.toThrow('a build has started');
  const Tags: unknown = expect.arrayContaining([{ Key: 'team', Value: 'payments' }]);
  expect(calls.at(-1)?.input).toMatchObject({ TagSpecifications: [{ Tags }] });
});
