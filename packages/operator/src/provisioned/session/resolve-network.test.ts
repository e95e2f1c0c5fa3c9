import { expect, test } from 'vitest';
import type { Config } from '../../account/settings/config.js';
import { description } from '../../testing/test-session.js';
import { nameRefusals, namesOf, networkOf, networkPairs, networkRefusals } from './resolve-network.js';

const config: Config = { environment: 'prod', cloud: 'aws', region: 'us-east-1', keyPair: 'operator' };
const network = {
  blocks: ['10.7.0.0/16'],
  publicAddresses: 'no',
  reservedAddresses: 'no',
  holders: { 'us-east-1a': 'eni-1' },
} as const;
const guest = { ...description, network };
const own = description.nodes.map(({ subnetId }) => subnetId);

test('a stack in an existing VPC gets the network from its own description', () => {
  expect(networkOf(description)).toBeUndefined();
  expect(networkOf(guest)).toMatchObject({
    vpcId: 'vpc-0a',
    subnets: { 'us-east-1a': 'subnet-0a', 'us-east-1b': 'subnet-0b', 'us-east-1c': 'subnet-0c' },
    serviceAddresses: { 'consul-1': '10.7.0.16', 'consul-2': '10.7.1.16', 'consul-3': '10.7.2.16' },
  });
});

test.each<[string, Partial<Config>, typeof guest | typeof description | null, readonly string[]]>([
  ['the same subnets in another order', { subnets: [...own].reverse() }, guest, []],
  [
    'other subnets',
    { subnets: ['subnet-1', 'subnet-2', 'subnet-3'] },
    guest,
    ['cannot be moved to subnet-1'],
  ],
  ['subnets for a cluster with a VPC', { subnets: own }, description, ['has a dedicated VPC and cannot']],
  ['a block and subnets', { subnets: own, cidr: '10.8.0.0/16' }, null, ['--cidr applies only to a new VPC']],
  [
    'public addresses in a dedicated VPC',
    { publicAddresses: 'yes' },
    description,
    ['--public-addresses applies only to clusters in'],
  ],
  ['public addresses in an existing VPC', { publicAddresses: 'yes' }, guest, []],
])('%s: refused or not', (_, asked, current, says) => {
  expect(networkRefusals({ ...config, ...asked }, current)).toEqual(
    says.map((one) => expect.stringContaining(one) as unknown),
  );
});

test('a cluster keeps its DNS names until they are removed', () => {
  const names = { zoneId: 'Z1', domain: 'kv', cluster: 'kv.example.com', nodes: {} };
  expect(namesOf({ hostedZone: 'Z1' }, null, 'consul.prod')).toEqual({ zoneId: 'Z1', domain: 'consul.prod' });
  expect(namesOf({}, { names }, 'consul.prod')).toEqual({ zoneId: 'Z1', domain: 'kv' });
  expect(namesOf({ hostedZone: 'none' }, { names }, 'consul.prod')).toBeUndefined();
  expect(nameRefusals({ ...config, domain: 'kv' }, null)).toEqual([expect.stringContaining('--hosted-zone')]);
});

test('a requested change is a pair of different values', () => {
  const pairs = networkPairs({ ...config, publicAddresses: 'yes', hostedZone: 'Z1' }, guest);
  expect(pairs.filter(([, from, to]) => from !== to)).toEqual([
    ['public addresses', 'no', 'yes'],
    ['names', 'none', 'consul.prod in Z1'],
  ]);
});
