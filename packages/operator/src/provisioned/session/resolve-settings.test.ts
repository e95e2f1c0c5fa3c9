import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import type { Config } from '../../account/settings/config.js';
import { followsOperator, isClosedTo, resolveSettings, type ExistingCluster } from './resolve-settings.js';

const config: Config = {
  environment: 'prod',
  cloud: 'aws',
  region: 'eu-central-1',
  keyPair: 'operator',
};
const current: ClusterDescription = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v1',
  region: 'eu-central-1',
  vpcId: 'vpc-1',
  cidr: '10.7.0.0/16',
  securityGroupId: 'sg-1',
  imageId: 'ami-1',
  launchTemplate: { id: 'lt-1', version: 1 },
  choices: {
    strategy: 'replace',
    operatorFrom: 'given',
    imageFrom: 'id',
    instanceType: 'm7i.large',
    keyPair: 'operator',
    operatorCidr: '192.0.2.0/24',
    dataVolumeGiB: 20,
  },
  nodes: ['a', 'b', 'c', 'a', 'b'].map((zone, at) => ({
    name: `consul-${String(at + 1)}`,
    zone,
    subnetId: 's',
    volumeId: 'v',
    serviceAddress: '10.7.0.16',
  })),
};
const standing: ExistingCluster = {
  current,
  release: 'infra-v1',
  sourceBlock: '203.0.113.7/32',
  expires: null,
};
const seenBefore: ClusterDescription = {
  ...current,
  choices: { ...current.choices, operatorFrom: 'seen', imageFrom: 'name' } as NonNullable<
    typeof current.choices
  >,
};

test('omitted flags change nothing in an existing cluster', () => {
  expect(resolveSettings(config, standing)).toEqual({
    settled: {
      nodes: 5,
      instanceType: 'm7i.large',
      keyPair: 'operator',
      dataVolumeGiB: 20,
      strategy: 'replace',
      zones: ['a', 'b', 'c'],
      operator: { cidr: '192.0.2.0/24', from: 'given' },
      imageId: 'ami-1',
    },
    changes: [],
    refusals: [],
  });
});

test('omitted flags are defaults for a new cluster', () => {
  expect(resolveSettings(config, { ...standing, current: null }).settled).toEqual({
    nodes: 3,
    instanceType: 't3.small',
    keyPair: 'operator',
    dataVolumeGiB: 8,
    strategy: 'swap',
    zones: null,
    operator: { cidr: '203.0.113.7/32', from: 'seen' },
    imageId: null,
  });
});

test.each<[string, Partial<Config>, Partial<ExistingCluster>, string]>([
  ['another type', { instanceType: 't3.small' }, {}, 'instance type: m7i.large, from now on t3.small'],
  ['another key', { keyPair: 'next' }, {}, 'key pair: operator, from now on next'],
  [
    'larger volumes',
    { dataVolumeGiB: 40 },
    {},
    'data volumes: 20 GiB, from now on 40 GiB each, with their file systems',
  ],
  ['another strategy', { strategy: 'swap' }, {}, 'strategy: replace, from now on swap'],
  ['another block', { operatorCidr: '0.0.0.0/1' }, {}, 'SSH is open to: 192.0.2.0/24, from now on 0.0.0.0/1'],
  [
    'a new operator address',
    {},
    { current: seenBefore },
    'SSH is open to: 192.0.2.0/24, from now on 203.0.113.7/32',
  ],
])('%s is a change, and shown', (_, asked, other, says) => {
  const { changes, refusals } = resolveSettings({ ...config, ...asked }, { ...standing, ...other });
  expect(changes).toEqual([expect.stringContaining(says)]);
  expect(refusals).toEqual([]);
});

test.each<[string, Partial<Config>, string]>([
  ['another count', { nodes: 3 }, 'This cluster has 5 nodes, not 3'],
  [
    'another block',
    { cidr: '10.8.0.0/16' },
    'prod has the CIDR block 10.7.0.0/16 and cannot be moved to 10.8.0.0/16',
  ],
  ['other zones', { zones: ['a', 'b', 'd'] }, 'The volumes of this cluster are in a, b, c'],
  ['smaller volumes', { dataVolumeGiB: 8 }, 'The data volumes have 20 GiB: a volume cannot shrink to 8.'],
  ['an expiry time', { expires: '2027-01-01T00:00:00Z' }, 'This environment is permanent'],
  [
    'an invalid operator CIDR',
    { operatorCidr: 'office' },
    '--operator-cidr or MOULT_OPERATOR_CIDR: office is not an IPv4 block',
  ],
])('%s is refused', (_, asked, says) => {
  expect(resolveSettings({ ...config, ...asked }, standing).refusals).toEqual([
    expect.stringContaining(says),
  ]);
});

// Safety rule: with an expiry time, kept volumes would lose their deletion protection, and `sweep` would delete them.
test('--expires is refused for kept data, even without a cluster', () => {
  const asked = { ...config, expires: '2027-01-01T00:00:00Z' };
  expect(resolveSettings(asked, { ...standing, current: null }).refusals).toEqual([
    'This environment is permanent, which --expires does not change.',
  ]);
  const anew = { ...standing, current: null, expires: asked.expires };
  expect(resolveSettings(asked, anew).refusals).toEqual([]);
});

test('zones in another order are the same zones', () => {
  expect(resolveSettings({ ...config, zones: ['c', 'a', 'b'] }, standing).refusals).toEqual([]);
});

test('an explicit image stays for its release, until by-name resets it', () => {
  const image = (asked: Partial<Config>, release = 'infra-v1'): string | null =>
    resolveSettings({ ...config, ...asked }, { ...standing, release }).settled.imageId;
  expect(image({})).toBe('ami-1');
  expect(image({}, 'infra-v2')).toBeNull();
  expect(image({ imageId: 'by-name' })).toBeNull();
  expect(image({ imageId: 'ami-2' }, 'infra-v2')).toBe('ami-2');
});

test('a failed address lookup keeps the previous block, and an explicit block is not looked up', () => {
  const { settled } = resolveSettings(config, { ...standing, current: seenBefore, sourceBlock: null });
  expect(settled.operator).toEqual({ cidr: '192.0.2.0/24', from: 'seen' });
  expect(followsOperator(config, current)).toBe(false);
  expect(followsOperator(config, seenBefore)).toBe(true);
  expect(followsOperator({ ...config, operatorCidr: '192.0.2.0/24' }, seenBefore)).toBe(false);
});

test('SSH does not count as blocked if the block is unchanged or unknown', () => {
  expect(isClosedTo('203.0.113.7/32', current)).toBe(true);
  expect(isClosedTo('192.0.2.0/24', current)).toBe(false);
  expect(isClosedTo(null, current)).toBe(false);
  expect(isClosedTo('203.0.113.7/32', null)).toBe(false);
});

test('a stack without recorded choices gets the defaults', () => {
  const { choices, ...before } = current;
  expect(choices).toBeDefined();
  const { settled, changes } = resolveSettings(config, { ...standing, current: before });
  expect(settled).toMatchObject({ instanceType: 't3.small', dataVolumeGiB: 8, nodes: 5, imageId: null });
  expect(changes).toEqual([]);
});
