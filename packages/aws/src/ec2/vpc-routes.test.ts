import { expect, test } from 'vitest';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { readVpcRoutes, type VpcRoutes, subnetRoute } from './vpc-routes.js';

const machines = { call: ['ec2', 'ssm'], publicAddress: 'no' } as const;
const main = (route: object): VpcRoutes['tables'] => [
  { Associations: [{ Main: true }], Routes: [{ DestinationCidrBlock: '0.0.0.0/0', ...route }] },
];
const none = new Set<string>();

test('an internet gateway serves only instances with a public address, and a NAT gateway serves all', () => {
  const internet = { tables: main({ GatewayId: 'igw-1' }), endpoints: none };
  expect(subnetRoute(internet, 'subnet-1', machines)).toEqual({ kind: 'none', missing: ['ec2', 'ssm'] });
  expect(subnetRoute(internet, 'subnet-1', { ...machines, publicAddress: 'yes' })).toEqual({
    kind: 'way',
    says: 'a route to igw-1',
  });
  const nat = { tables: main({ NatGatewayId: 'nat-1' }), endpoints: none };
  expect(subnetRoute(nat, 'subnet-1', machines)).toMatchObject({ kind: 'way', says: 'a route to nat-1' });
});

test.each([
  ['a transit gateway', { TransitGatewayId: 'tgw-1' }, 'tgw-1'],
  ['Cloud WAN', { CoreNetworkArn: 'arn:aws:networkmanager::1:core-network/c-1' }, 'core-network/c-1'],
  ['a virtual private gateway', { GatewayId: 'vgw-1' }, 'vgw-1'],
  ['an instance', { InstanceId: 'i-1' }, 'i-1'],
  ['an unknown kind of target', {}, 'another network'],
])('a default route to %s counts', (_, route, says) => {
  const ways = { tables: main(route), endpoints: none };
  expect(subnetRoute(ways, 'subnet-1', machines)).toEqual({
    kind: 'way',
    says: expect.stringContaining(says) as string,
  });
});

test('a route to another network may reach endpoints there; one inside the VPC or to S3 does not', () => {
  const inside = [
    { DestinationCidrBlock: '10.0.0.0/16', GatewayId: 'local' },
    { DestinationPrefixListId: 'pl-1', GatewayId: 'vpce-1' },
    { DestinationCidrBlock: '10.8.0.0/16', TransitGatewayId: 'tgw-0', State: 'blackhole' } as const,
    { DestinationIpv6CidrBlock: '::/0', EgressOnlyInternetGatewayId: 'eigw-1' },
  ];
  const from = (Routes: readonly object[]) => {
    const tables = [{ Associations: [{ Main: true }], Routes: [...Routes] }];
    return subnetRoute({ tables, endpoints: none }, 'subnet-1', machines);
  };
  const missing = ['ec2', 'ssm'];
  expect(from(inside)).toEqual({ kind: 'none', missing });
  const central = { DestinationCidrBlock: '10.0.0.0/8', TransitGatewayId: 'tgw-1' };
  expect(from([...inside, central])).toEqual({ kind: 'none', missing, through: 'tgw-1' });
});

// Safety rule: an endpoint for one AWS service, such as S3, must not count as a route to another, such as SSM.
test('an endpoint counts for its own service only', () => {
  const ways = { tables: [], endpoints: new Set(['s3', 'ssm']) };
  expect(subnetRoute(ways, 'subnet-1', machines)).toEqual({ kind: 'none', missing: ['ec2'] });
  expect(subnetRoute(ways, 'subnet-1', { ...machines, call: ['ssm'] })).toMatchObject({ kind: 'way' });
});

test('endpoints are matched by service; one without private DNS or not yet available does not count', async () => {
  const endpoint = (service: string, state = 'available', dns = 'true') =>
    `<item><serviceName>com.amazonaws.eu-central-1.${service}</serviceName><vpcEndpointType>Interface</vpcEndpointType>
    <state>${state}</state><privateDnsEnabled>${dns}</privateDnsEnabled></item>`;
  const all = [
    endpoint('ssm'),
    endpoint('ec2', 'pending'),
    endpoint('ec2messages'),
    endpoint('kms', 'available', 'false'),
  ];
  const { ec2 } = scriptedEc2({
    DescribeRouteTables: ['<routeTableSet/>'],
    DescribeVpcEndpoints: [`<vpcEndpointSet>${all.join('')}</vpcEndpointSet>`],
  });
  const ways = await readVpcRoutes(ec2, 'vpc-1');
  expect(ways.endpoints).toEqual(new Set(['ssm', 'ec2messages']));
  expect(subnetRoute(ways, 'subnet-1', machines)).toEqual({ kind: 'none', missing: ['ec2'] });
});

test('if endpoints cannot be listed, any endpoint is assumed to be the right one', async () => {
  const item = '<item><description>VPC Endpoint Interface vpce-1</description></item>';
  const { ec2 } = scriptedEc2({
    DescribeRouteTables: ['<routeTableSet/>'],
    DescribeVpcEndpoints: [{ code: 'UnauthorizedOperation', status: 403 }],
    DescribeNetworkInterfaces: [`<networkInterfaceSet>${item}</networkInterfaceSet>`],
  });
  expect(subnetRoute(await readVpcRoutes(ec2, 'vpc-1'), 'subnet-1', machines)).toEqual({
    kind: 'way',
    says: 'VPC Endpoint Interface vpce-1',
  });
});

test('an endpoint without private DNS may be reachable through the owner’s own DNS records', () => {
  const ways = { tables: [], endpoints: new Set(['ssm']), nameless: new Set(['ec2']) };
  const through = 'endpoints without private DNS';
  expect(subnetRoute(ways, 'subnet-1', machines)).toEqual({ kind: 'none', missing: ['ec2'], through });
});

test('an archive needs a route to S3, such as a gateway endpoint', () => {
  const find = (Routes: object[]) =>
    subnetRoute(
      { tables: [{ Associations: [{ Main: true }], Routes }], endpoints: new Set(['ssm']) },
      'subnet-1',
      { ...machines, call: ['ssm', 's3'] },
    );
  expect(find([])).toEqual({ kind: 'none', missing: ['s3'] });
  expect(find([{ DestinationPrefixListId: 'pl-1', GatewayId: 'vpce-1' }]).kind).toBe('way');
});
