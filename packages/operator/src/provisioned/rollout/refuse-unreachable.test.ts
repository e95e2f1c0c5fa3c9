import { expect, test } from 'vitest';
import { awsClients } from '../../testing/aws-clients.js';
import { refuseUnreachable } from './refuse-unreachable.js';

const instance = {
  InstanceId: 'i-1',
  SubnetId: 'subnet-0a',
  VpcId: 'vpc-0a',
  NetworkInterfaces: [
    { Attachment: { DeviceIndex: 0 }, Association: { PublicIp: '203.0.113.1', IpOwnerId: 'amazon' } },
  ],
};
const move = { node: 'consul-1', place: 'follower', because: '', change: 'return', canary: true } as const;

test('a plan is refused if its new instances would have no network access', async () => {
  const clients = (MapPublicIpOnLaunch: boolean) =>
    awsClients({
      DescribeInstancesCommand: { Reservations: [{ Instances: [instance] }] },
      DescribeSubnetsCommand: { Subnets: [{ SubnetId: 'subnet-0a', MapPublicIpOnLaunch }] },
      DescribeRouteTablesCommand: {},
      DescribeNetworkInterfacesCommand: {},
      DescribeVpcEndpointsCommand: {},
    });
  const plan = { moves: [{ ...move, from: 'i-1' }] };
  await expect(refuseUnreachable(clients(false), plan)).rejects.toThrow(
    /^i-1 has the public address 203\.0\.113\.1, and its subnet subnet-0a assigns none to new instances/,
  );
  await expect(refuseUnreachable(clients(true), plan)).resolves.toBeUndefined();
  await expect(
    refuseUnreachable(clients(false), { moves: [{ ...move, from: null }] }),
  ).resolves.toBeUndefined();
});
