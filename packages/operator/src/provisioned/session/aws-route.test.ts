import { expect, test } from 'vitest';
import { awsClients } from '../../testing/aws-clients.js';
import { description } from '../../testing/test-session.js';
import { checkAwsRoute } from './aws-route.js';

const network = {
  vpcId: 'vpc-1',
  blocks: ['10.0.0.0/16'],
  subnets: { a: 'subnet-0a', b: 'subnet-0b', c: 'subnet-0c' },
  serviceAddresses: {},
  publicAddresses: 'no',
  reservedAddresses: 'no',
} as const;
const byInternet = { DestinationCidrBlock: '0.0.0.0/0', GatewayId: 'igw-1' };
const byTransit = { DestinationCidrBlock: '10.0.0.0/8', TransitGatewayId: 'tgw-1' };

/** Checks the route to AWS with these routes in all subnets. By default, the VPC belongs to this account. */
function observe(
  Routes: readonly object[],
  {
    current = null,
    owner = '1',
    ...more
  }: { current?: typeof description | null; owner?: string; publicAddresses?: 'yes' } = {},
): Promise<readonly string[]> {
  const table = { OwnerId: owner, Associations: [{ Main: true }], Routes };
  const clients = awsClients({
    DescribeRouteTablesCommand: { RouteTables: [table] },
    DescribeVpcEndpointsCommand: {},
  });

  return checkAwsRoute(clients.ec2Reads, { ...network, ...more }, current, { account: '1' });
}

// Safety rule: without a route to AWS, a new cluster halts at its first instance, which cannot read its secrets.
test('subnets that reach AWS only with a public address are refused without one', async () => {
  const refused = observe([byInternet]);
  await expect(refused).rejects.toMatchObject({ exitCode: 4 });
  await expect(refused).rejects.toThrow(
    /^Machines in subnet-0a, subnet-0b, subnet-0c could not reach AWS \(ec2 and ssm\)[^\n]*$/,
  );
  expect(await observe([byInternet], { publicAddresses: 'yes' })).toEqual([]);
});

test('an existing cluster gets a warning instead of a refusal', async () => {
  expect(await observe([byInternet], { current: description })).toEqual([
    'New machines in subnet-0a, subnet-0b, subnet-0c must reach AWS (ec2 and ssm), but no route was found: neither a default route nor interface endpoints with private DNS in vpc-1.',
  ]);
});

test('a route through another network, or a shared VPC, causes only a warning', async () => {
  expect(await observe([byInternet, byTransit])).toEqual([
    expect.stringMatching(/no route was found: .* A route may exist through tgw-1\.$/),
  ]);
  expect(await observe([byInternet], { owner: '2' })).toEqual([expect.stringMatching(/no route was found/)]);
});

test('an existing cluster does not begin to archive without a route to S3', async () => {
  const { ec2Reads } = awsClients({ DescribeRouteTablesCommand: {}, DescribeVpcEndpointsCommand: {} });
  const check = (current: typeof description) =>
    checkAwsRoute(ec2Reads, network, current, { account: '1', calls: ['s3'] });
  await expect(check(description)).rejects.toMatchObject({ reasons: ['no-route-to-aws'] });
  expect(await check({ ...description, archiveAccess: true })).toHaveLength(1);
});
