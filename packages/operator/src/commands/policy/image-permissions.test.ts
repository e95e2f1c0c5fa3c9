import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { allows } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { runOnDefinition } from './run.js';
import { named } from '../../testing/aws-clients.js';
import { type BuildCloud, buildProject } from '../../testing/build-project.js';
import { MemoryImages } from '../../testing/memory-images.js';
import { deriveImagePolicy } from './image-permissions.js';

const placeIn = (region: string) => ({ region, kmsKey: `arn:aws:kms:${region}:111111111111:key/images` });
const environments = {
  staging: placeIn('eu-north-1'),
  prod: placeIn('ap-south-1'),
  other: placeIn('us-east-1'),
};

test("the policy allows the copy, the user's tags, and the keys of the original and of the copy", async () => {
  const project = await buildProject();
  await project.define({ environments });
  await project.build(new MemoryImages(), 'staging');
  const policy = await deriveImagePolicy(await project.load('prod'));
  const resource = 'arn:aws:ec2:ap-south-1::image/ami-1';
  const mayTag = (image: string, keys: string): boolean =>
    allows(policy, {
      action: 'ec2:CreateTags',
      resource,
      context: { 'aws:ResourceTag/moult:image': image, 'aws:TagKeys': keys },
    });
  expect(allows(policy, { action: 'ec2:CopyImage', resource })).toBe(true);
  expect(
    allows(policy, { action: 'ec2:CreateTags', resource, context: { 'ec2:CreateAction': 'CopyImage' } }),
  ).toBe(true);
  expect([mayTag('etcd', 'team'), mayTag('etcd', 'team,moult:status'), mayTag('vault', 'team')]).toEqual([
    true,
    false,
    false,
  ]);
  expect(
    Object.values(environments).map(({ kmsKey }) =>
      allows(policy, { action: 'kms:CreateGrant', resource: kmsKey }),
    ),
  ).toEqual([true, true, false]);
});

test('a denied change of tags is only a warning', async () => {
  const [project, cloud] = [await buildProject(), new MemoryImages()];
  await project.define({});
  await project.build(cloud);
  await project.define({ tags: { team: 'payments' } });
  const ec2: BuildCloud['ec2'] = async (region) => {
    const allowed = await cloud.ec2(region);
    const send = (command: object) =>
      command instanceof CreateTagsCommand
        ? Promise.reject(named('UnauthorizedOperation', 'no'))
        : allowed.send(command as never);
    return Object.assign(await cloud.ec2(region), { send });
  };
  const said = await project.build({ account: cloud.account, bake: cloud.bake, ec2 }, 'prod', {
    locked: true,
  });
  expect(said).toMatch(/warning: .* keeps its old tags.*--images[^]*is available/);
});

test('the image policy of an adopted cluster can be attached, and allows no change', async () => {
  const project = await buildProject();
  await project.define({ image: { id: 'ami-0123456789abcdef0' }, environments: { prod: { adopted: 'kv' } } });
  const policy = await runOnDefinition(await project.load('prod'), { images: true });
  const actions = policy?.Statement.flatMap(({ Action }) => Action);
  expect(actions).toEqual(['ec2:DescribeImages']);
});
