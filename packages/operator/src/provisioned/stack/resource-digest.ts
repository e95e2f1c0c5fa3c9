import { createHash } from 'node:crypto';
import {
  DescribeInternetGatewaysCommand,
  DescribeLaunchTemplatesCommand,
  DescribeLaunchTemplateVersionsCommand,
  DescribeNetworkAclsCommand,
  DescribeNetworkInterfacesCommand,
  DescribeRouteTablesCommand,
  DescribeSecurityGroupRulesCommand,
  DescribeSecurityGroupsCommand,
  DescribeSubnetsCommand,
  DescribeVolumesCommand,
  DescribeVpcAttributeCommand,
  DescribeVpcsCommand,
  GetSubnetCidrReservationsCommand,
  type VpcAttributeName,
} from '@aws-sdk/client-ec2';
import {
  GetInstanceProfileCommand,
  GetRoleCommand,
  GetRolePolicyCommand,
  ListAttachedRolePoliciesCommand,
  ListRolePoliciesCommand,
} from '@aws-sdk/client-iam';
import type { Clients } from '@moult/aws/internal';
import type { StateResource } from '../session/stack-state.js';

type Reads = Pick<Clients, 'ec2Reads' | 'iam'>;

/** The AWS requests that describe resources by id. */
type Question = (clients: Reads, ids: readonly string[]) => readonly Promise<object>[];

const vpcAttributes: readonly VpcAttributeName[] = [
  'enableDnsHostnames',
  'enableDnsSupport',
  'enableNetworkAddressUsageMetrics',
];

const eachOf =
  (ask: (clients: Reads, id: string) => readonly Promise<object>[]): Question =>
  (clients, ids) =>
    ids.flatMap((id) => ask(clients, id));

const questions = {
  gateways: ({ ec2Reads }, ids) => [
    ec2Reads.send(new DescribeInternetGatewaysCommand({ InternetGatewayIds: [...ids] })),
  ],
  groups: ({ ec2Reads }, ids) => [ec2Reads.send(new DescribeSecurityGroupsCommand({ GroupIds: [...ids] }))],
  interfaces: ({ ec2Reads }, ids) => [
    ec2Reads.send(new DescribeNetworkInterfacesCommand({ NetworkInterfaceIds: [...ids] })),
  ],
  profiles: eachOf(({ iam }, InstanceProfileName) => [
    iam.send(new GetInstanceProfileCommand({ InstanceProfileName })),
  ]),
  reservations: eachOf(({ ec2Reads }, SubnetId) => [
    ec2Reads.send(new GetSubnetCidrReservationsCommand({ SubnetId })),
  ]),
  roles: eachOf(({ iam }, RoleName) => [
    iam.send(new GetRoleCommand({ RoleName })),
    iam.send(new ListAttachedRolePoliciesCommand({ RoleName })),
    inlinePolicies(iam, RoleName),
  ]),
  routeTables: ({ ec2Reads }, ids) => [
    ec2Reads.send(new DescribeRouteTablesCommand({ RouteTableIds: [...ids] })),
  ],
  rules: ({ ec2Reads }, ids) => [
    ec2Reads.send(new DescribeSecurityGroupRulesCommand({ SecurityGroupRuleIds: [...ids] })),
  ],
  subnets: ({ ec2Reads }, ids) => [ec2Reads.send(new DescribeSubnetsCommand({ SubnetIds: [...ids] }))],
  templates: eachOf(({ ec2Reads }, LaunchTemplateId) => [
    ec2Reads.send(new DescribeLaunchTemplatesCommand({ LaunchTemplateIds: [LaunchTemplateId] })),
    ec2Reads.send(new DescribeLaunchTemplateVersionsCommand({ LaunchTemplateId, Versions: ['$Latest'] })),
  ]),
  volumes: ({ ec2Reads }, ids) => [ec2Reads.send(new DescribeVolumesCommand({ VolumeIds: [...ids] }))],
  vpcs: eachOf(({ ec2Reads }, VpcId) => {
    const its = { Name: 'vpc-id', Values: [VpcId] };
    const main = { Name: 'association.main', Values: ['true'] };
    return [
      ec2Reads.send(new DescribeVpcsCommand({ VpcIds: [VpcId] })),
      ...vpcAttributes.map((Attribute) =>
        ec2Reads.send(new DescribeVpcAttributeCommand({ VpcId, Attribute })),
      ),
      ec2Reads.send(
        new DescribeNetworkAclsCommand({ Filters: [its, { Name: 'default', Values: ['true'] }] }),
      ),
      ec2Reads.send(new DescribeRouteTablesCommand({ Filters: [its, main] })),
      ec2Reads.send(
        new DescribeSecurityGroupsCommand({ Filters: [its, { Name: 'group-name', Values: ['default'] }] }),
      ),
    ];
  }),
} as const satisfies Record<string, Question>;

/**
 * For each Terraform resource type, the AWS requests that refresh it and the attribute that holds its id. A test compares them with the
 * provider's. See the `Read` functions in https://github.com/hashicorp/terraform-provider-aws/tree/v5.100.0/internal/service.
 */
const asked: Readonly<Record<string, readonly [keyof typeof questions, attribute: string]>> = {
  aws_ebs_volume: ['volumes', 'id'],
  aws_ec2_subnet_cidr_reservation: ['reservations', 'subnet_id'],
  aws_iam_instance_profile: ['profiles', 'id'],
  aws_iam_role: ['roles', 'id'],
  aws_iam_role_policy: ['roles', 'role'],
  aws_internet_gateway: ['gateways', 'id'],
  aws_launch_template: ['templates', 'id'],
  aws_network_interface: ['interfaces', 'id'],
  aws_route: ['routeTables', 'route_table_id'],
  aws_route_table: ['routeTables', 'id'],
  aws_route_table_association: ['routeTables', 'route_table_id'],
  aws_security_group: ['groups', 'id'],
  aws_subnet: ['subnets', 'id'],
  aws_vpc: ['vpcs', 'id'],
  aws_vpc_security_group_egress_rule: ['rules', 'id'],
  aws_vpc_security_group_ingress_rule: ['rules', 'id'],
};

/**
 * A digest of the AWS responses that Terraform's refresh would get. While it is unchanged, Terraform sees no drift. Null if a resource is missing or of
 * an unknown type, or if a request fails.
 */
export async function computeResourceDigest(
  clients: Reads,
  resources: readonly StateResource[],
): Promise<string | null> {
  const ids = new Map<keyof typeof questions, Set<string>>();
  for (const { type, attributes } of resources) {
    const [question, attribute] = asked[type] ?? [];
    const id = attributes[attribute ?? ''];
    if (question === undefined || typeof id !== 'string') return null;
    ids.set(question, (ids.get(question) ?? new Set()).add(id));
  }
  // The requests are sorted, so that the digest does not depend on the order of resources in the state.
  const all = [...ids].sort(([one], [other]) => one.localeCompare(other));
  const answers = all.flatMap(([question, its]) => questions[question](clients, [...its].sort()));
  try {
    const whole = (await Promise.all(answers)).map((answer) => comparable(answer));
    return createHash('sha256').update(JSON.stringify(whole)).digest('hex');
  } catch {
    // Without a digest, Terraform runs, repeats the failed request and reports the error.
    return null;
  }
}

async function inlinePolicies(iam: Reads['iam'], RoleName: string): Promise<object> {
  const { PolicyNames = [], IsTruncated } = await iam.send(new ListRolePoliciesCommand({ RoleName }));
  const policies = PolicyNames.map((PolicyName) =>
    iam.send(new GetRolePolicyCommand({ RoleName, PolicyName })),
  );
  return { IsTruncated, policies: await Promise.all(policies) };
}

/** Fields that change without a change to the resource, and are not Terraform attributes. */
const unrelated: ReadonlySet<string> = new Set(['$metadata', 'AvailableIpAddressCount', 'RoleLastUsed']);

/** Normalises a response, because AWS returns tags, rules and fields in any order. Throws if the response is truncated. */
function comparable(value: unknown): unknown {
  if (Array.isArray(value)) return sorted(value.map((one) => comparable(one)));
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  const fields = Object.entries(value).filter(([name, field]) => !unrelated.has(name) && field !== undefined);
  if (fields.some(([name, field]) => (name === 'NextToken' || name === 'IsTruncated') && Boolean(field)))
    throw new Error('the AWS response is truncated');
  return fields
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([name, field]) => [name, comparable(field)]);
}

function sorted(values: readonly unknown[]): readonly unknown[] {
  const byText = values.map((value) => ({ value, text: JSON.stringify(value) }));
  return byText.sort((one, other) => (one.text < other.text ? -1 : 1)).map(({ value }) => value);
}
