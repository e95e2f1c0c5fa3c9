import { CreateTagsCommand, DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { DeleteObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, scripts } from '@moult/laboratory';
import type { Reason } from '@moult/service';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { emptyAgent } from './testing/empty-agent.js';

const { v1 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('an image that was revoked is refused, and nothing is created', async () => {
  const { ec2 } = lab.clients;
  const Filters = [
    { Name: 'tag:moult:image', Values: ['consul'] },
    { Name: 'tag:moult:version', Values: ['v1'] },
  ];
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Owners: ['self'], Filters }));
  const Resources = Images.map(({ ImageId = '' }) => ImageId);
  // The exact number of images is not checked, because the image store may also hold some from earlier test runs.
  expect(Resources.length).toBeGreaterThan(0);
  const judge = (Value: string) =>
    ec2.send(new CreateTagsCommand({ Resources, Tags: [{ Key: 'moult:status', Value }] }));
  // Restore the tags even after a failure, because later tests of this checkout share the store.
  onTestFinished(async () => {
    await judge('tested');
  });
  await judge('revoked');
  const shown = async () => {
    const end = await lab.type([v1, 'create']);
    return { code: end.code, said: end.said, reasons: end.reasons };
  };
  await expect.poll(shown, { timeout: 30_000 }).toEqual({
    code: 4,
    reasons: ['image-not-found'] satisfies Reason[],
    said: expect.stringMatching(
      /consul v1.*ami-\w+ .*revoked[^]*\nnext: npx @moult\/moult image build consul\/v1\n$/,
    ) as unknown,
  });
  expect(await lab.census()).toEqual({});
}, 120_000);

test('an SSH agent without the key is refused, and nothing is created', async () => {
  await using agent = await emptyAgent();
  const end = await lab.type([v1, 'create'], {
    env: { MOULT_IDENTITY_FILE: '', SSH_AUTH_SOCK: agent.socket },
  });
  expectReasons(end, ['ssh-key-mismatch']);
  expect(end.said).toMatch(/\bagent\b.*\boperator\b/);
  expect(end.code).toBe(1);
  expect(await lab.census()).toEqual({});
}, 60_000);

test('a locked state is refused with the lock’s holder and time, and nothing is created', async () => {
  const at = { Bucket: lab.bucket, Key: 'terraform/dev/consul.tflock' };
  const lock = {
    ID: '5f0c6b4e-7a3c-4f0e-9d6d-1b2c3d4e5f60',
    Operation: 'OperationTypeApply',
    Info: '',
    Version: '1.11.4',
    Who: 'ada@ops-1',
    Created: new Date(Date.now() - 240_000).toISOString(),
    Path: `${at.Bucket}/${at.Key}`,
  };
  await lab.clients.s3.send(new PutObjectCommand({ ...at, Body: JSON.stringify(lock) }));
  const end = await lab.type([v1, 'create']);
  const since = lock.Created.slice(0, 19).replace('T', ' ');
  expectReasons(end, ['state-locked']);
  expect(end.said).toMatch(new RegExp(`ada@ops-1.* ${since} UTC.* \\d+ min `));
  expect(end.said).toMatch(new RegExp(`terraform -chdir=\\S+ force-unlock ${lock.ID}`));
  expect(end.said).toContain('\nnext: ENV=dev npx @moult/infra-v1 create\n');
  expect(end.code).toBe(3);
  expect(await lab.census()).toEqual({});
  expect(JSON.parse(await lab.object(at.Key))).toEqual(lock);
  await lab.clients.s3.send(new DeleteObjectCommand(at));
}, 120_000);
