import type { ClusterDescription, ClusterNames, ExistingNetwork } from '@moult/cluster-stack/internal';
import type { Config } from '../../account/settings/config.js';
import { sources } from '../../account/settings/sources.js';

type CurrentCluster = Pick<
  ClusterDescription,
  'environment' | 'cluster' | 'vpcId' | 'nodes' | 'network' | 'names'
>;

/** The existing VPC that a cluster uses, as input for its stack. Undefined if it has its own VPC. Pure. */
export function networkOf({
  vpcId,
  nodes,
  network,
}: Pick<CurrentCluster, 'vpcId' | 'nodes' | 'network'>): ExistingNetwork | undefined {
  if (network === undefined) return undefined;
  return {
    vpcId,
    blocks: network.blocks,
    subnets: Object.fromEntries(nodes.map(({ zone, subnetId }) => [zone, subnetId])),
    serviceAddresses: Object.fromEntries(nodes.map(({ name, serviceAddress }) => [name, serviceAddress])),
    publicAddresses: network.publicAddresses,
    reservedAddresses: network.reservedAddresses,
  };
}

/** Why the requested network is refused, a sentence each. Pure. */
export function networkRefusals(asked: Config, current: CurrentCluster | null): readonly string[] {
  const { subnets, cidr } = asked;
  if (subnets !== undefined && cidr !== undefined)
    return [
      `${sources.cidr.flag} applies only to a new VPC, and cannot be combined with ${sources.subnets.flag}.`,
    ];
  if (current === null) return [];
  const stays = 'its nodes keep their addresses.';
  if (current.network === undefined) {
    const only = ([['publicAddresses'], ['reserveAddresses']] as const).flatMap(([key]) =>
      asked[key] === undefined ? [] : [`${sources[key].flag} applies only to clusters in an existing VPC.`],
    );
    return subnets === undefined
      ? only
      : [`${current.environment} has a dedicated VPC and cannot be moved to ${subnets.join(', ')}: ${stays}`];
  }
  const own = [...new Set(current.nodes.map(({ subnetId }) => subnetId))];
  if (subnets === undefined || [...subnets].sort().join() === [...own].sort().join()) return [];
  return [
    `${current.environment} uses ${own.join(', ')} and cannot be moved to ${subnets.join(', ')}: ${stays}`,
  ];
}

/** The default name of a cluster in a hosted zone. Pure. */
export function usualDomain({
  cluster,
  environment,
}: Pick<CurrentCluster, 'cluster' | 'environment'>): string {
  return `${cluster}.${environment}`;
}

/** Resolves the cluster's DNS records. Undefined if it should have none. Pure. */
export function namesOf(
  { hostedZone, domain }: Pick<Config, 'hostedZone' | 'domain'>,
  current: Pick<CurrentCluster, 'names'> | null,
  usual: string,
): ClusterNames | undefined {
  const previous = current?.names;
  const zoneId = hostedZone ?? previous?.zoneId;
  if (zoneId === undefined || zoneId === 'none') return undefined;
  return { zoneId, domain: domain ?? previous?.domain ?? usual };
}

/** Refuses a domain without a hosted zone. Pure. */
export function nameRefusals(asked: Config, current: CurrentCluster | null): readonly string[] {
  if (asked.domain === undefined || namesOf(asked, current, '') !== undefined) return [];
  return [`${sources.domain.flag} needs ${sources.hostedZone.flag}: the Route 53 zone for the DNS name.`];
}

/** The current and requested network and DNS settings, for printing changes. Pure. */
export function networkPairs(
  asked: Config,
  current: CurrentCluster | null,
): readonly (readonly [what: string, from: string, to: string])[] {
  const before = current?.network;
  const named = (names: ClusterNames | undefined): string =>
    names === undefined ? 'none' : `${names.domain} in ${names.zoneId}`;
  const usual = current === null ? '' : usualDomain(current);
  return [
    ...(before === undefined
      ? []
      : ([
          ['public addresses', before.publicAddresses, asked.publicAddresses ?? before.publicAddresses],
          [
            'reserved addresses',
            before.reservedAddresses,
            asked.reserveAddresses ?? before.reservedAddresses,
          ],
        ] as const)),
    ['names', named(current?.names), named(namesOf(asked, current, usual))],
  ];
}
