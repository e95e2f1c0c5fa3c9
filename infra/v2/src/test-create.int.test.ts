import { ClusterSecrets, findKeyPair, listInstanceRoles } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, phrases, scripts } from '@moult/laboratory';
import type { Reason } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { takeOwnBlock } from './testing/own-block.js';

const { v1 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  const seed = Number(process.env['MOULT_SEED'] ?? 1);
  await takeOwnBlock();
  lab = await Laboratory.open(consulService, seed);
});

afterAll(() => lab[Symbol.asyncDispose]());

test.each<[string, Record<string, string>, number, Reason, RegExp]>([
  ['a bad name', { ENV: 'Prod!' }, 1, 'invalid-input', /^ENV: /],
  ['an even count', { MOULT_NODES: '4' }, 1, 'invalid-input', /^MOULT_NODES: /],
  ['a key pair that EC2 does not have', { MOULT_KEY_PAIR: 'nobody' }, 1, 'key-pair-not-found', /\bnobody\b/],
  ['no key at all', { MOULT_IDENTITY_FILE: '' }, 1, 'no-ssh-key', /--identity-file/],
  [
    'a block in use',
    { MOULT_CIDR: '172.31.0.0/20' },
    4,
    'cidr-overlaps',
    /172\.31\.0\.0\/20 .*172\.31\.0\.0\/16 .*vpc-/,
  ],
  [
    'an image that does not exist',
    { MOULT_IMAGE_ID: 'ami-00000000000000000' },
    4,
    'image-not-found',
    /consul v1/,
  ],
])('%s is refused, and nothing is created', async (_, env, ...[code, reason, names]) => {
  const end = await lab.type([v1, 'create'], { env });
  expectReasons(end, [reason]);
  expect(end.said).toMatch(names);
  expect(end.code).toBe(code);
  expect(await lab.census()).toEqual({});
});

test('test-create creates and verifies a cluster, and leaves no instance, key, secret, role or state', async () => {
  const end = await lab.type([v1, 'test-create']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code, end.said).toBe(0);
  const [, environment = ''] = /\b(test-[0-9a-f]{8})\b/.exec(end.said) ?? [];
  expect(environment, end.said).not.toBe('');
  const { ec2, iam, ssm } = lab.clients;
  expect(await lab.census(environment)).toEqual({});
  expect(await findKeyPair(ec2, environment)).toBeNull();
  expect(await ClusterSecrets.clustersOf(ssm, environment)).toEqual([]);
  expect((await listInstanceRoles(iam)).filter((one) => one.environment === environment)).toEqual([]);
  expect((await lab.objectNames()).filter((name) => name.includes(environment))).toEqual([]);
});
