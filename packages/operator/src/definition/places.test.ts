import { expect, test } from 'vitest';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import { folderWith } from '../testing/definitions.js';
import { checkDefinition } from './load.js';
import { findCopyDestination } from './places.js';
import { resolveCluster } from './resolve.js';

const base = { name: 'orders', service: { name: 'etcd', version: '3.5.16' }, region: 'us-east-1' };
const dr = { region: 'eu-west-1' };
const backup = { copyTo: 'dr' };

function resolve(more: object, environment = 'prod') {
  return resolveCluster(
    checkDefinition({ ...base, ...more } as ClusterDefinition),
    environment,
    folderWith(),
  );
}

test('copyTo is no part of the definition that nodes run', async () => {
  const plain = await resolve({ environments: { prod: {} } });
  const copied = await resolve({ environments: { prod: { backup }, dr } });
  expect(copied.definition).toEqual(plain.definition);
});

test('every environment but the destination inherits copyTo, and can turn it off', async () => {
  const environments = { prod: {}, staging: { backup: { copyTo: false } }, dr };
  const { places } = await resolve({ backup, environments }, 'dr');
  expect(Object.keys(environments).map((name) => findCopyDestination(places, name, {})?.kind)).toEqual([
    'valid',
    undefined,
    undefined,
  ]);
});

test.each<[string, object]>([
  ['there is no environment dr', { environments: { prod: { backup } } }],
  ['needs the key region', { region: undefined, environments: { prod: { backup }, dr: {} } }],
  ['is in us-east-1 too', { environments: { prod: { backup }, dr: {} } }],
  ['is in us-east-1 too', { environments: { prod: { backup: { copyTo: 'prod' } } } }],
  ['has the same stateBucket', { stateBucket: 'shared', environments: { prod: { backup }, dr } }],
  ['another partition', { environments: { prod: { backup }, dr: { region: 'cn-north-1' } } }],
  ['is adopted', { environments: { prod: { backup }, dr: { ...dr, adopted: 'old' } } }],
  [
    'another account',
    { account: '123456789012', environments: { prod: { backup }, dr: { ...dr, account: '210987654321' } } },
  ],
])('a destination is refused: %s', async (message, definition) => {
  await expect(resolve(definition)).rejects.toThrow(new RegExp(`backup.copyTo: .*${message}`));
});
