import type { PolicyScope } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { Config } from '../../config/config.js';

type Has = Pick<ClusterDescription, 'vpcId' | 'nodes' | 'network' | 'names'>;

/** The existing VPC and the hosted zone that the operator's IAM policy must cover. `vpc` is used unless an existing cluster has one. Pure. */
export function networkScope(
  { subnets, hostedZone, reserveAddresses }: Pick<Config, 'subnets' | 'hostedZone' | 'reserveAddresses'>,
  has: Has | null,
  vpc = '*',
): Pick<PolicyScope, 'network' | 'hostedZone'> {
  const network = networkIn(has) ?? (subnets === undefined ? undefined : { vpc, subnets });
  const reservedAddresses = mayReserve(reserveAddresses, has);
  const zone = hostedZone ?? has?.names?.zoneId ?? 'none';
  return {
    ...(network === undefined ? {} : { network: { ...network, reservedAddresses } }),
    ...(zone === 'none' ? {} : { hostedZone: zone }),
  };
}

/** Whether the policy must allow address reservations: if they are requested, or if the cluster has some that it may need to release. */
function mayReserve(asked: Config['reserveAddresses'], has: Has | null): 'yes' | 'no' {
  return asked === 'yes' || has?.network?.reservedAddresses === 'yes' ? 'yes' : 'no';
}

function networkIn(has: Has | null): PolicyScope['network'] {
  if (has?.network === undefined) return undefined;
  return { vpc: has.vpcId, subnets: [...new Set(has.nodes.map(({ subnetId }) => subnetId))] };
}
