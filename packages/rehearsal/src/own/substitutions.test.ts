import type { ResolvedCluster } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { rehearsedRollout, substitute } from './substitutions.js';

const plain: ResolvedCluster = {
  name: 'orders',
  service: { name: 'etcd', version: '3.5.16', settings: { 'snapshot-count': 1000 } },
  image: { architecture: 'x86_64', files: [], scripts: [], tests: [] },
  nodes: 5,
  instanceType: 't3.small',
  volume: { sizeGiB: 1, type: 'gp3' },
  network: {},
  clients: [],
  tags: { team: 'payments' },
  monitoring: { policies: [], ports: [] },
  authentication: true,
  strategy: 'replace',
};

const machine = {
  image: { ...plain.image, architecture: 'arm64', base: { name: 'acme-*' } },
  instanceType: 'm7g.large',
  permissionsBoundary: 'arn:aws:iam::123456789012:policy/boundary',
} as const;

const custom: ResolvedCluster = {
  ...plain,
  ...machine,
  volume: { sizeGiB: 100, type: 'io2', iops: 3000 },
  network: { subnets: ['subnet-1', 'subnet-2', 'subnet-3'], hostedZone: 'Z1' },
  clients: ['sg-1'],
  monitoring: { policies: ['arn:aws:iam::aws:policy/agent'], ports: [] },
};

test('a definition that the local cloud can run is unchanged', () => {
  expect(substitute(plain, 'local')).toEqual({ definition: plain, substitutions: [] });
});

test('the local cloud replaces everything that it cannot run, and names each part', () => {
  expect(substitute(custom, 'local')).toEqual({
    definition: plain,
    substitutions: [
      'The default Debian image ran instead of the base image acme-*.',
      'The architecture was x86_64 instead of arm64.',
      'The instance type was t3.small instead of m7g.large.',
      'The data volumes were 1 GiB of gp3 instead of 100 GiB of io2.',
      'A new VPC without DNS records replaced the network settings.',
      "The rehearsal's own clients replaced the clients setting.",
      'The monitoring policies and ports were omitted.',
      'The instance role had no permissions boundary.',
    ],
  });
});

test('AWS runs the real base, architecture and instance type, but not in the real network', () => {
  const { definition, substitutions } = substitute(custom, 'aws');
  expect(definition).toEqual({ ...plain, ...machine });
  expect(substitutions).toHaveLength(4);
});

test('a rehearsal uses the rollout settings, except for bake times and the number of nodes that may be down', () => {
  expect(rehearsedRollout({ bakeMs: 600_000, maxUnavailable: 2, maxLag: 10 })).toEqual({
    settings: { maxLag: 10 },
    substitutions: ['The rehearsal used its own rollout.bakeMs, rollout.maxUnavailable.'],
  });
});
