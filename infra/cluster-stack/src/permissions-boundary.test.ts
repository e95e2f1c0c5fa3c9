import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { AccountSpec } from './account-stack.js';
import type { ClusterSpec } from './cluster-spec.js';
import { synthesiseAccount, synthesiseCluster } from './synthesise.js';

const cluster: ClusterSpec = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v1',
  region: 'eu-central-1',
  zones: ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'],
  cidr: '10.77.0.0/16',
  nodes: 3,
  instanceType: 't3.small',
  imageId: 'ami-0123456789abcdef0',
  keyPair: 'operator',
  operatorCidr: '203.0.113.7/32',
  dataVolumeGiB: 8,
  userData: '',
  lifetime: { kind: 'lasting' },
  stateBucket: 'moult-state',
};
const account: AccountSpec = {
  region: 'eu-central-1',
  stateBucket: 'moult-state',
  stateIn: 'bucket',
  adopt: [],
};
const permissionsBoundary = 'arn:aws:iam::123456789012:policy/boundary';

/** The permissions boundaries of a stack's roles. */
async function boundaries(synthesise: (outdir: string) => string): Promise<readonly unknown[]> {
  const folder = await mkdtemp(join(tmpdir(), 'boundary-'));
  try {
    const text = await readFile(join(synthesise(folder), 'cdk.tf.json'), 'utf8');
    const { resource } = JSON.parse(text) as {
      readonly resource: {
        readonly aws_iam_role: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
      };
    };
    return Object.values(resource.aws_iam_role).map((role) => role['permissions_boundary']);
  } finally {
    await rm(folder, { recursive: true });
  }
}

test('every role is created with the requested permissions boundary', async () => {
  expect(await boundaries((out) => synthesiseCluster({ ...cluster, permissionsBoundary }, out))).toEqual([
    permissionsBoundary,
  ]);
  expect(await boundaries((out) => synthesiseAccount({ ...account, permissionsBoundary }, out))).toEqual([
    permissionsBoundary,
  ]);
  expect(await boundaries((out) => synthesiseCluster(cluster, out))).toEqual([undefined]);
});

test('a permissions boundary must be a policy ARN', () => {
  const wrong = { ...cluster, permissionsBoundary: 'boundary' };
  expect(() => synthesiseCluster(wrong, tmpdir())).toThrow(/permissionsBoundary/);
});
