import type { Resource } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { reclaimedLines } from './clear-orphans.js';
import { blockOfData, judgeOrphans } from './orphans.js';

const buildResource = (kind: Resource['kind'], id: string, more: Partial<Resource> = {}): Resource => ({
  kind,
  id,
  environment: 'prod',
  cluster: 'consul',
  expires: undefined,
  node: undefined,
  initialised: false,
  block: undefined,
  ...more,
});

const vpc = buildResource('vpc', 'vpc-1');
const subnet = buildResource('subnet', 'subnet-1');
const volume = buildResource('volume', 'vol-1', { node: 'consul-1' });

test('resources in the state, and those of the engine, are not orphans', () => {
  const made = [
    buildResource('instance', 'i-1'),
    buildResource('snapshot', 'snap-1'),
    buildResource('volume', 'vol-root'),
  ];
  expect(judgeOrphans([vpc, ...made], new Set(['vpc-1']))).toEqual({ kind: 'none' });
});

test("unused resources are removed in order, and a node's volume is imported", () => {
  expect(judgeOrphans([volume, subnet, vpc], new Set())).toEqual({
    kind: 'clean',
    adopt: { 'consul-1': 'vol-1' },
    remove: [subnet, vpc],
  });
});

test('nothing is removed while an instance exists, because the state was lost', () => {
  expect(judgeOrphans([buildResource('instance', 'i-1'), vpc], new Set())).toEqual({
    kind: 'lost-state',
    instances: ['i-1'],
  });
});

test('kept data determines the CIDR block; data from two blocks is refused', () => {
  const data = (id: string, node: string, block: string) =>
    buildResource('volume', id, { node, block, initialised: true });
  const [one, two] = [data('vol-1', 'consul-1', '10.7.0.0/16'), data('vol-2', 'consul-2', '10.7.0.0/16')];
  expect(blockOfData([one, two])).toBe('10.7.0.0/16');
  const stray = data('vol-2', 'consul-2', '10.8.0.0/16');
  expect(() => blockOfData([one, stray])).toThrow('10.7.0.0/16 and 10.8.0.0/16');
  expect(blockOfData([volume])).toBeNull();
});

test('of two volumes of a node, the one with data is chosen; two with data are refused', () => {
  const full = buildResource('volume', 'vol-2', { node: 'consul-1', initialised: true });
  expect(judgeOrphans([volume, full], new Set())).toMatchObject({ adopt: { 'consul-1': 'vol-2' } });
  expect(judgeOrphans([full, volume], new Set())).toMatchObject({ adopt: { 'consul-1': 'vol-2' } });
  const other = { ...full, id: 'vol-3' };
  expect(() => judgeOrphans([full, other], new Set())).toThrow('vol-2 and vol-3 both hold data of consul-1');
});

test('imported volumes are reported with their CIDR block', () => {
  expect(reclaimedLines({ volumes: { 'consul-1': 'vol-1' }, block: '10.7.0.0/16' })).toEqual([
    'vol-1 of consul-1 exists and will be reused',
    'the kept data refers to member addresses in 10.7.0.0/16, so the cluster reuses that block',
  ]);
  expect(reclaimedLines({ volumes: {}, block: null })).toEqual([]);
});
