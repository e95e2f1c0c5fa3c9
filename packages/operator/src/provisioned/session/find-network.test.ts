import { expect, test } from 'vitest';
import { type AwsAnswers, awsClients } from '../../testing/aws-clients.js';
import { account, testSession } from '../../testing/test-session.js';
import type { NodePlacements } from './choose-addresses.js';
import { findNetwork, type PlacementContext } from './find-network.js';
import { type ClusterSession, clusterId } from './cluster-session.js';

const ids = ['subnet-0000000a', 'subnet-0000000b', 'subnet-0000000c'];
const subnet = (id: string, at: number, more: object = {}) => ({
  SubnetId: id,
  VpcId: 'vpc-1',
  AvailabilityZone: `us-east-1${'abc'.charAt(at)}`,
  CidrBlock: `10.0.${String(at)}.0/24`,
  ...more,
});
function inAccount(
  more: AwsAnswers = {},
  config: Partial<ClusterSession['config']> = { subnets: ids },
): PlacementContext {
  const { session } = testSession(account({}));
  const clients = awsClients({
    DescribeSubnetsCommand: { Subnets: ids.map((id, at) => subnet(id, at)) },
    DescribeVpcsCommand: { Vpcs: [{ VpcId: 'vpc-1', CidrBlock: '10.0.0.0/16' }] },
    DescribeNetworkInterfacesCommand: {},
    GetSubnetCidrReservationsCommand: {},
    ...more,
  });
  return {
    firstBlock: 0,
    id: clusterId(session),
    ec2: clients.ec2Reads,
    config: { ...session.config, ...config },
    hints: session.hints,
  };
}

const anew = { current: null, kept: null, nodes: 3 } as const;

test('without subnets a new cluster gets a VPC of its own', async () => {
  expect(await findNetwork(inAccount({}, {}), anew)).toBeUndefined();
});

test('three subnets select an existing VPC, without public addresses or reservations by default', async () => {
  expect(await findNetwork(inAccount(), anew)).toEqual({
    vpcId: 'vpc-1',
    blocks: ['10.0.0.0/16'],
    subnets: { 'us-east-1a': ids[0], 'us-east-1b': ids[1], 'us-east-1c': ids[2] },
    serviceAddresses: { 'consul-1': '10.0.0.254', 'consul-2': '10.0.1.254', 'consul-3': '10.0.2.254' },
    holderAddresses: { 'us-east-1a': '10.0.0.253', 'us-east-1b': '10.0.1.253', 'us-east-1c': '10.0.2.253' },
    publicAddresses: 'no',
    reservedAddresses: 'no',
  });
});

const needsThreeZones = 'must be in three zones of one VPC';

test.each<[string, object[], string]>([
  [
    'one that does not exist',
    [subnet('subnet-0000000a', 0)],
    'subnet-0000000b, subnet-0000000c do not exist',
  ],
  ['two in one zone', ids.map((id, at) => subnet(id, at % 2)), needsThreeZones],
  [
    'subnets of two VPCs',
    ids.map((id, at) => subnet(id, at, { VpcId: `vpc-${String(at)}` })),
    needsThreeZones,
  ],
])('%s is refused', async (_, Subnets, says) => {
  await expect(findNetwork(inAccount({ DescribeSubnetsCommand: { Subnets } }), anew)).rejects.toThrow(says);
});

const kept: NodePlacements = {
  hold: 'data',
  places: Object.fromEntries(
    ids.map((id, at) => [
      `consul-${String(at + 1)}`,
      { volume: 'vol-1', subnet: id, address: `10.0.${String(at)}.9` },
    ]),
  ),
};

test('kept data returns to its subnets and addresses, even if they are not configured', async () => {
  for (const config of [{}, { subnets: [...ids].reverse() }])
    expect(await findNetwork(inAccount({}, config), { ...anew, kept })).toMatchObject({
      subnets: { 'us-east-1a': ids[0] },
      serviceAddresses: { 'consul-1': '10.0.0.9' },
    });
  const elsewhere = { subnets: [...ids.slice(0, 2), 'subnet-0000000d'] };
  await expect(findNetwork(inAccount({}, elsewhere), { ...anew, kept })).rejects.toThrow(
    `whose nodes were in ${ids.join(', ')}: specify --subnets with these`,
  );
});

test('a needed address that is taken is refused by name, before anything is created', async () => {
  const taker = {
    NetworkInterfaceId: 'eni-9',
    SubnetId: ids[1],
    Description: 'theirs',
    PrivateIpAddresses: [{ PrivateIpAddress: '10.0.1.9' }],
  };
  const DescribeNetworkInterfacesCommand = { NetworkInterfaces: [taker] };
  const asked = findNetwork(inAccount({ DescribeNetworkInterfacesCommand }, {}), { ...anew, kept });
  await expect(asked).rejects.toThrow(
    'network interface eni-9 (theirs) uses 10.0.1.9, which is the fixed address of consul-2',
  );
  await expect(asked).rejects.toMatchObject({ exitCode: 4 });
});
