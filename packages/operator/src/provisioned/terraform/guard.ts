import { type ClusterSpec, parseNodeNumber } from '@moult/cluster-stack/internal';
import type { PlannedChange } from './messages.js';

/** A change that must not happen, and why. */
export interface Forbidden {
  readonly change: PlannedChange;
  readonly because: string;
}

/**
 * Resource types that hold a node's data or address, or carry its traffic. One changed argument can make Terraform replace a resource, so these are
 * protected while the cluster exists.
 */
const needed: Readonly<Record<string, string>> = {
  aws_ebs_volume: 'it holds the data of a node',
  aws_ec2_subnet_cidr_reservation: 'it keeps the service addresses of the nodes',
  aws_network_interface: 'it holds the addresses of nodes without a machine',
  aws_subnet: 'nodes run in it',
  aws_vpc: 'the cluster uses it',
  aws_security_group: 'it allows the traffic between members',
  aws_iam_instance_profile: 'instances read their secrets through it',
  aws_iam_role: 'instances read their secrets through it',
  aws_launch_template: 'running instances were launched from it, and a rollback needs its versions',
};

/**
 * The deletions and replacements in a plan that would break a running cluster. Only `destroy` skips this check. In an existing VPC, an
 * address reservation may be deleted on request, because network interfaces also hold the addresses.
 */
export function forbiddenChanges(
  changes: readonly PlannedChange[],
  { network, forget, nodes = Infinity }: Partial<Pick<ClusterSpec, 'forget' | 'network' | 'nodes'>> = {},
): readonly Forbidden[] {
  const givesUp = network?.reservedAddresses === 'no' ? 'aws_ec2_subnet_cidr_reservation' : null;
  return changes.flatMap((change) => {
    if (change.type === givesUp && change.action === 'delete') return [];
    if (forget !== undefined && parseNodeNumber(change.address) > nodes && endsResize(change, forget))
      return [];
    const because = needed[change.type];
    const loses = change.action === 'delete' || change.action === 'replace' || change.action === 'forget';
    return loses && because !== undefined ? [{ change, because }] : [];
  });
}

/** Safety rule: the end of a resize may forget a removed node's volume and release its address, but never deletes a volume. */
function endsResize({ type, action, address }: PlannedChange, forget: readonly string[]): boolean {
  if (type === 'aws_ec2_subnet_cidr_reservation') return action === 'delete';
  return action === 'forget' && forget.includes(address);
}
