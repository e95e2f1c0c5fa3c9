import { type ReachedService, readVpcRoutes, subnetRoute } from '@moult/aws/internal';
import type { ClusterDescription, ExistingNetwork } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { EC2Client } from '@aws-sdk/client-ec2';

/** The AWS APIs that instances call if the service lists none. */
const called: readonly ReachedService[] = ['ec2', 'ssm'];

/** The account of the instances, and the AWS APIs that they call when they boot. */
export interface RouteNeeds {
  readonly account: string | undefined;
  readonly calls?: readonly ReachedService[] | undefined;
}

/**
 * Checks that existing subnets can reach AWS, where instances read their secrets and find their peers. Only warns if a route may exist that is not
 * visible here: the first new instance reveals it before any node is down.
 * @throws {CommandFailed} (4) if a new cluster's instances could not start, or a new archive would be unreachable.
 */
export async function checkAwsRoute(
  ec2: EC2Client,
  { vpcId, subnets, publicAddresses }: ExistingNetwork,
  current: ClusterDescription | null,
  { account, calls: call = called }: RouteNeeds,
): Promise<readonly string[]> {
  const ways = await readVpcRoutes(ec2, vpcId);

  const apart = Object.values(subnets).flatMap((subnet) => {
    const route = subnetRoute(ways, subnet, { call, publicAddress: publicAddresses });
    return route.kind === 'way' ? [] : [{ ...route, subnet }];
  });
  const [first] = apart;
  if (first === undefined) return [];
  const missing = first.missing.join(' and ');
  // A VPC shared by another account is not refused, because its VPC endpoints are invisible to this account.
  const isShared = account !== undefined && ways.tables.some(({ OwnerId = account }) => OwnerId !== account);
  const unreachable = isShared ? [] : apart.filter(({ through }) => through === undefined);
  if (current === null && unreachable.length > 0)
    throw CommandFailed.of(
      'no-route-to-aws',
      4,
      `Machines in ${namesOf(unreachable)} could not reach AWS (${missing}), from where they read their secrets. Give the subnets a default route to a NAT gateway, or create VPC interface endpoints for ${missing} with private DNS.`,
    );
  // Only the primary archives, so no canary would reveal this.
  if (current?.archiveAccess !== true && unreachable.some((one) => one.missing.includes('s3')))
    throw CommandFailed.of(
      'no-route-to-aws',
      4,
      `Machines in ${namesOf(unreachable)} could not reach S3 for pointInTimeRecovery. Add a gateway endpoint, or a default route.`,
    );
  const through = [...new Set(apart.flatMap((one) => one.through ?? []))].join(', ');
  const perhaps = through === '' ? '' : ` A route may exist through ${through}.`;
  return [
    `New machines in ${namesOf(apart)} must reach AWS (${missing}), but no route was found: neither a default route nor interface endpoints with private DNS in ${vpcId}.${perhaps}`,
  ];
}

function namesOf(subnets: readonly { readonly subnet: string }[]): string {
  return subnets.map(({ subnet }) => subnet).join(', ');
}
