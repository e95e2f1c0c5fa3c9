import { expect, test } from 'vitest';
import { instanceAnswer } from '../testing/answers.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import { Ec2Machines } from './machines.js';
import { listLostSettings } from './previous-instance.js';

const effect = {
  kind: 'launch',
  node: 'consul-1',
  zone: 'us-east-1a',
  image: 'ami-1',
  template: 'lt-1',
  templateVersion: 7,
} as const;
const gateway = '<gatewayId>igw-1</gatewayId>';

/** An account in which a node's instance has a public address. */
function account({ gives = 'false', owner = 'amazon', target = gateway, endpoints = '' } = {}) {
  const described = instanceAnswer()
    .replace('<instanceId>', '<subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId><instanceId>')
    .replace(
      '<attachment>',
      `<association><publicIp>203.0.113.1</publicIp><ipOwnerId>${owner}</ipOwnerId></association><attachment>`,
    );
  const denied = [{ code: 'UnauthorizedOperation', status: 403 }];
  return scriptedParts({
    DescribeInstances: ['<reservationSet/>', described],
    DescribeSubnets: [
      `<subnetSet><item><subnetId>subnet-1</subnetId><mapPublicIpOnLaunch>${gives}</mapPublicIpOnLaunch></item></subnetSet>`,
    ],
    DescribeRouteTables: [
      `<routeTableSet><item><associationSet><item><subnetId>subnet-1</subnetId></item></associationSet><routeSet><item>
      <destinationCidrBlock>0.0.0.0/0</destinationCidrBlock>${target}<state>active</state></item></routeSet></item></routeTableSet>`,
    ],
    DescribeVpcEndpoints: [`<vpcEndpointSet>${endpoints}</vpcEndpointSet>`],
    DescribeNetworkInterfaces: ['<networkInterfaceSet/>'],
    DescribeLaunchTemplateVersions: denied,
    DescribeImages: ['<imagesSet/>'],
    DescribeVolumes: denied,
    DescribeInstanceAttribute: denied,
    DescribeInstanceTypes: denied,
    RunInstances: ['<instancesSet><item><instanceId>i-2</instanceId></item></instancesSet>'],
  });
}

// Safety rule: an instance launched without a public address would be unreachable and unable to read its secrets, and the run would halt.
test('nothing is launched into a subnet that has become private while instances need public addresses', async () => {
  const { parts, changes } = account();
  const outcome = await new Ec2Machines(parts).launch(effect, testCall);
  expect(outcome).toEqual({
    kind: 'refused',
    because:
      'i-1 has the public address 203.0.113.1, and its subnet subnet-1 assigns none to new instances: a replacement would be unreachable ' +
      'and could not read its secrets. Enable auto-assignment of public IP addresses in the subnet, or give it a NAT gateway.',
  });
  expect(changes()).toEqual([]);
});

const endpointOf = (service: string) =>
  `<item><serviceName>com.amazonaws.us-east-1.${service}</serviceName><vpcEndpointType>Interface</vpcEndpointType><state>available</state></item>`;

test.each([
  ['the subnet assigns public addresses', { gives: 'true' }],
  ['the address is an Elastic IP address', { owner: '123456789012' }],
  ['there is a route to a NAT gateway', { target: '<natGatewayId>nat-1</natGatewayId>' }],
  ['there are endpoints of both services', { endpoints: endpointOf('ssm') + endpointOf('ec2') }],
])('the launch proceeds where %s', async (_, setup) => {
  const { parts } = account(setup);
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'done' });
});

test('an endpoint for another service does not count', async () => {
  const { parts } = account({ endpoints: endpointOf('s3') + endpointOf('ssm') });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'refused' });
});

test('a plan names the public address that the next machine will not have', async () => {
  const node = { name: 'consul-1', volumeId: 'vol-1', serviceAddress: '10.0.0.40' };
  const ahead = async (setup: Parameters<typeof account>[0]): Promise<unknown> => {
    const { parts } = account(setup);
    // Consume the first scripted response, which is meant for a launch's token lookup.
    await listLostSettings(parts.ec2Reads, [node], { instances: ['i-1'], template: 'lt-1' });
    return (await listLostSettings(parts.ec2Reads, [node], { instances: ['i-1'], template: 'lt-1' })).get(
      'i-1',
    );
  };
  expect(await ahead({ target: '<natGatewayId>nat-1</natGatewayId>' })).toEqual([
    {
      what: 'the public address',
      before: '203.0.113.1',
      after: 'none',
      next: 'Its subnet subnet-1 gives none any more, and has a route to nat-1: make sure that new machines can be reached.',
    },
  ]);
  expect(await ahead({ gives: 'true' })).toEqual([]);
});
