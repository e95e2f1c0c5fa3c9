import type { PolicyScope } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Config } from '../../account/settings/config.js';

type CurrentCluster = Pick<ClusterDescription, 'vpcId' | 'nodes' | 'network' | 'names'>;

/** The existing VPC and the hosted zone that the operator's IAM policy must cover. `vpc` is used unless an existing cluster has one. Pure. */
export function networkScope(
  { subnets, hostedZone, reserveAddresses }: Pick<Config, 'subnets' | 'hostedZone' | 'reserveAddresses'>,
  current: CurrentCluster | null,
  vpc = '*',
): Pick<PolicyScope, 'network' | 'hostedZone'> {
  const network = networkIn(current) ?? (subnets === undefined ? undefined : { vpc, subnets });
  const reservedAddresses = mayReserve(reserveAddresses, current);
  const zone = hostedZone ?? current?.names?.zoneId ?? 'none';
  return {
    ...(network === undefined ? {} : { network: { ...network, reservedAddresses } }),
    ...(zone === 'none' ? {} : { hostedZone: zone }),
  };
}

/** Whether the policy must allow address reservations: if they are requested, or if the cluster has some that it may need to release. */
function mayReserve(asked: Config['reserveAddresses'], current: CurrentCluster | null): 'yes' | 'no' {
  return asked === 'yes' || current?.network?.reservedAddresses === 'yes' ? 'yes' : 'no';
}

function networkIn(current: CurrentCluster | null): PolicyScope['network'] {
  if (current?.network === undefined) return undefined;
  return { vpc: current.vpcId, subnets: [...new Set(current.nodes.map(({ subnetId }) => subnetId))] };
}
