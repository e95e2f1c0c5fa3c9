import {
  type EC2Client,
  paginateDescribeNetworkInterfaces,
  paginateDescribeRouteTables,
  paginateDescribeVpcEndpoints,
  type Route,
  type RouteTable,
  type VpcEndpoint,
} from '@aws-sdk/client-ec2';
import { readIfAllowed } from './instance-settings.js';

/** An AWS API that instances call at boot: `ssm` for their secrets, `ec2` for their peers. */
export type CalledService = 'ec2' | 'ssm';

/** An AWS API that instances must reach, which includes `s3` if they write an archive. */
export type ReachedService = CalledService | 's3';

/** A VPC's route tables and endpoints, which determine its access to AWS APIs. */
export interface VpcRoutes {
  readonly tables: readonly RouteTable[];
  /**
   * The AWS services that have a VPC endpoint. If listing endpoints is denied, `one` describes any endpoint interface in the VPC, which is
   * assumed to serve the needed APIs.
   */
  readonly endpoints: ReadonlySet<string> | { readonly one: string | null };
  /** The services whose endpoint has no private DNS, and is reachable only through the owner's own DNS records. */
  readonly nameless?: ReadonlySet<string>;
}

/**
 * A subnet's route to AWS APIs, or the APIs without a known route. `through` names something that might still provide one, such as another
 * network or custom DNS.
 */
export type SubnetRoute<Service extends ReachedService = CalledService> =
  | { readonly kind: 'way'; readonly says: string }
  | { readonly kind: 'none'; readonly missing: readonly Service[]; readonly through?: string };

/** Reads routes and endpoints of a VPC. Rejects with EC2's error. */
export async function readVpcRoutes(ec2: EC2Client, vpc: string): Promise<VpcRoutes> {
  const Filters = [{ Name: 'vpc-id', Values: [vpc] }];
  const tables: RouteTable[] = [];
  for await (const { RouteTables = [] } of paginateDescribeRouteTables({ client: ec2 }, { Filters }))
    tables.push(...RouteTables);
  const found = await readIfAllowed(listEndpointServices(ec2, vpc));
  return { tables, ...(found ?? { endpoints: { one: await findEndpoint(ec2, vpc) } }) };
}

/** The services that have endpoints, by the last part of a name such as `com.amazonaws.eu-central-1.ssm`. */
async function listEndpointServices(
  ec2: EC2Client,
  vpc: string,
): Promise<{ readonly endpoints: ReadonlySet<string>; readonly nameless: ReadonlySet<string> }> {
  const found: VpcEndpoint[] = [];
  const which = { Filters: [{ Name: 'vpc-id', Values: [vpc] }] };
  for await (const { VpcEndpoints = [] } of paginateDescribeVpcEndpoints({ client: ec2 }, which))
    found.push(...VpcEndpoints);
  const usable = found.filter(
    ({ State, VpcEndpointType }) => State?.toLowerCase() === 'available' && VpcEndpointType === 'Interface',
  );
  // Without private DNS, the service's usual host name still resolves to a public address.
  const services = (dns: 'named' | 'nameless'): ReadonlySet<string> =>
    new Set(
      usable
        .filter(({ PrivateDnsEnabled }) => (PrivateDnsEnabled === false) === (dns === 'nameless'))
        .flatMap(({ ServiceName }) => ServiceName?.split('.').at(-1) ?? []),
    );
  return { endpoints: services('named'), nameless: services('nameless') };
}

async function findEndpoint(ec2: EC2Client, vpc: string): Promise<string | null> {
  const which = { Filters: [{ Name: 'vpc-id', Values: [vpc] }] };
  for await (const { NetworkInterfaces = [] } of paginateDescribeNetworkInterfaces({ client: ec2 }, which))
    for (const { Description = '' } of NetworkInterfaces)
      if (Description.startsWith('VPC Endpoint Interface')) return Description;
  return null;
}

/**
 * Determines how instances in a subnet reach AWS APIs. An internet gateway serves only instances with a public address; any other default
 * route is assumed to serve all. Pure.
 */
export function subnetRoute<Service extends ReachedService = CalledService>(
  ways: VpcRoutes,
  subnet: string,
  machines: { readonly call: readonly Service[]; readonly publicAddress: 'yes' | 'no' },
): SubnetRoute<Service> {
  const { call, publicAddress } = machines;
  const routes = tableOf(ways.tables, subnet)?.Routes?.filter(({ State }) => State !== 'blackhole') ?? [];
  const route = routes.find(({ DestinationCidrBlock }) => DestinationCidrBlock === '0.0.0.0/0');
  const way = route === undefined ? undefined : targetOf(route, publicAddress);
  if (way !== undefined) return { kind: 'way', says: `a route to ${way}` };
  // A gateway endpoint of S3 is a route to a prefix list.
  const hasGateway = routes.some(
    ({ GatewayId, DestinationPrefixListId }) =>
      GatewayId?.startsWith('vpce-') === true && DestinationPrefixListId !== undefined,
  );
  const end = endpointsFor(
    call.filter((one) => one !== 's3' || !hasGateway),
    ways,
  );
  if (end.kind === 'way' || end.through !== undefined) return end;
  const through = otherNetwork(routes, publicAddress);
  return through === undefined ? end : { ...end, through };
}

function endpointsFor<Service extends ReachedService>(
  call: readonly Service[],
  { endpoints, nameless = new Set() }: VpcRoutes,
): SubnetRoute<Service> {
  if ('one' in endpoints)
    return endpoints.one === null ? { kind: 'none', missing: call } : { kind: 'way', says: endpoints.one };
  const missing = call.filter((service) => !endpoints.has(service));
  if (missing.length === 0) return { kind: 'way', says: `endpoints of ${call.join(' and ')}` };
  return missing.every((service) => nameless.has(service))
    ? { kind: 'none', missing, through: 'endpoints without private DNS' }
    : { kind: 'none', missing };
}

/** A route's target; undefined for an internet gateway if the instances have no public address. */
function targetOf(route: Route, publicAddress: 'yes' | 'no'): string | undefined {
  if (route.GatewayId?.startsWith('igw-') === true && publicAddress === 'no') return undefined;
  const known = targets.map((key) => route[key]).find((target) => target !== undefined);
  return known ?? 'another network';
}

/** The target fields of a route, in order of precedence. EC2 reports both the interface and the instance of an appliance. */
const targets = [
  'GatewayId',
  'NatGatewayId',
  'TransitGatewayId',
  'VpcPeeringConnectionId',
  'CoreNetworkArn',
  'LocalGatewayId',
  'CarrierGatewayId',
  'NetworkInterfaceId',
  'InstanceId',
] as const;

/**
 * The target of a route to another network, which may host a company's shared endpoints. Routes to S3 and DynamoDB gateway endpoints are
 * excluded.
 */
function otherNetwork(routes: readonly Route[], publicAddress: 'yes' | 'no'): string | undefined {
  return routes
    .filter(({ GatewayId, DestinationIpv6CidrBlock }) => {
      const isHere = GatewayId === 'local' || GatewayId?.startsWith('vpce-') === true;
      return !isHere && DestinationIpv6CidrBlock === undefined;
    })
    .map((route) => targetOf(route, publicAddress))
    .find((target) => target !== undefined);
}

/** A subnet's route table: the associated one, or else the VPC's main one. */
function tableOf(tables: readonly RouteTable[], subnet: string): RouteTable | undefined {
  return (
    tables.find(({ Associations = [] }) => Associations.some(({ SubnetId }) => SubnetId === subnet)) ??
    tables.find(({ Associations = [] }) => Associations.some(({ Main }) => Main === true))
  );
}
