import type { Resource } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import {
  isInScope,
  resourceLines,
  listByKind,
  orphanedKeys,
  type ClusterResources,
  splitForDestroy,
} from './cluster-resources.js';

const buildResource = (kind: Resource['kind'], id: string, node?: string): Resource => ({
  kind,
  id,
  environment: 'prod',
  cluster: 'consul',
  expires: undefined,
  node,
  initialised: false,
  block: undefined,
});

const remains: ClusterResources = {
  resources: [
    buildResource('instance', 'i-1', 'consul-1'),
    buildResource('volume', 'vol-1', 'consul-1'),
    buildResource('volume', 'vol-root'),
    buildResource('snapshot', 'snap-1', 'consul-1'),
    buildResource('vpc', 'vpc-1'),
  ],
  roles: ['prod-consul'],
  secrets: ['consul/gossip-key'],
  objects: ['terraform/prod/consul', 'moult/prod/consul/lease.json'],
};

test('data volumes, snapshots and secrets are kept unless data is deleted', () => {
  expect(splitForDestroy(remains, false)).toEqual({
    going: ['instance i-1', 'volume vol-root', 'vpc vpc-1', 'role prod-consul'],
    staying: ['volume vol-1 (consul-1)', 'snapshot snap-1 (consul-1)', 'secret consul/gossip-key'],
  });
  expect(splitForDestroy(remains, true)).toMatchObject({ staying: [] });
  expect(splitForDestroy(remains, true).going).toHaveLength(7);
});

test("an environment's key pair is removed with its last cluster", () => {
  const key = { ...buildResource('key-pair', 'test-1'), cluster: undefined };
  const shownStill = buildResource('vpc', 'vpc-1');
  expect(orphanedKeys([shownStill, key], 'consul')).toEqual([key]);
  expect(orphanedKeys([{ ...shownStill, cluster: 'etcd' }, key], 'consul')).toEqual([]);
});

test('resources to remove are listed by kind', () => {
  expect(listByKind('to be removed:', splitForDestroy(remains, false).going)).toEqual([
    'to be removed:',
    '  instance  i-1',
    '  volume    vol-root',
    '  vpc       vpc-1',
    '  role      prod-consul',
  ]);
  expect(listByKind('to be kept:', splitForDestroy(remains, false).staying)).toEqual([
    'to be kept:',
    '  volume    vol-1 (consul-1)',
    '  snapshot  snap-1 (consul-1)',
    '  secret    consul/gossip-key',
  ]);
  expect(listByKind('to be kept:', [])).toEqual([]);
});

test('an environment is empty only when its S3 objects are gone too', () => {
  const gone: ClusterResources = { ...remains, resources: [], roles: [], secrets: [] };
  expect(resourceLines(gone)).toEqual([
    'object terraform/prod/consul',
    'object moult/prod/consul/lease.json',
  ]);
  expect(resourceLines({ ...gone, objects: [] })).toEqual([]);
});

test.each<[string, string | null, boolean]>([
  ['terraform/prod/consul', 'consul', true],
  ['terraform/prod/consul.tflock', 'consul', true],
  ['terraform/prod/consul-2', 'consul', false],
  ['moult/prod/consul/journal/r1/0000000000.json', 'consul', true],
  ['moult/prod/consul-2/current.json', 'consul', false],
  ['moult/prod/etcd/current.json', null, true],
  ['moult/prod-2/consul/current.json', null, false],
])('%s is in the scope %s: %s', (key, cluster, ours) => {
  expect(isInScope(key, { environment: 'prod', cluster })).toBe(ours);
});
