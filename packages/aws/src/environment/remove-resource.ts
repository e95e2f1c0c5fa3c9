import {
  DeleteInternetGatewayCommand,
  DeleteLaunchTemplateCommand,
  DeleteNetworkInterfaceCommand,
  DeleteRouteTableCommand,
  DeleteSecurityGroupCommand,
  DeleteSnapshotCommand,
  DeleteSubnetCidrReservationCommand,
  DeleteSubnetCommand,
  DeleteVolumeCommand,
  DeleteVpcCommand,
  DeleteVpcEndpointsCommand,
  DescribeInternetGatewaysCommand,
  DescribeRouteTablesCommand,
  DescribeVpcEndpointsCommand,
  DetachInternetGatewayCommand,
  DisassociateRouteTableCommand,
  type EC2Client,
  GetSubnetCidrReservationsCommand,
  paginateDescribeSecurityGroupRules,
  RevokeSecurityGroupEgressCommand,
  RevokeSecurityGroupIngressCommand,
  type SecurityGroupRule,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { poll } from '../wait/poll.js';
import { describeInstances } from '../ec2/instance.js';
import { deleteKeyPair } from './key-pairs.js';
import type { Resource, ResourceKind } from './resources.js';

/**
 * How often and how long a deletion is retried. It can be blocked by a dependent resource: an instance takes a minute to terminate, and EC2
 * reports that with a further delay.
 */
const polling = { everyMs: 1_000, deadlineMs: 180_000 };

/** The timeout (ms) for deleting a VPC interface endpoint, which takes minutes. Terraform's AWS provider uses the same. */
const endpointMs = 600_000;

/**
 * Deletes a resource and waits until it is gone. Idempotent. Rejects with a permanent error, or with `DeadlinePassed`, which names the
 * resource and EC2's last response.
 */
export async function removeResource(
  ec2: EC2Client,
  resource: Pick<Resource, 'kind' | 'id' | 'endpoints'>,
  signal?: AbortSignal,
): Promise<void> {
  const deadlineMs = resource.endpoints === undefined ? polling.deadlineMs : endpointMs;
  await poll(
    async () => {
      try {
        const gone = await Promise.all((resource.endpoints ?? []).map((id) => removeEndpoint(ec2, id)));
        return !gone.includes(false) && (await removers[resource.kind](ec2, resource.id))
          ? { kind: 'done', value: undefined }
          : { kind: 'not-yet', because: `${resource.id} is still being deleted` };
      } catch (error) {
        if (isNotFound(error)) return { kind: 'done', value: undefined };
        throw error;
      }
    },
    { ...polling, deadlineMs, what: `the deletion of ${resource.kind} ${resource.id}`, signal },
  );
}

/** Revokes the rules by which these security groups refer to each other. EC2 deletes no group that a rule of another one refers to. */
export async function unlinkSecurityGroups(client: EC2Client, ids: readonly string[]): Promise<void> {
  if (ids.length < 2) return;
  const Filters = [{ Name: 'group-id', Values: [...ids] }];
  const rules: SecurityGroupRule[] = [];
  for await (const { SecurityGroupRules = [] } of paginateDescribeSecurityGroupRules({ client }, { Filters }))
    rules.push(...SecurityGroupRules);
  for (const { GroupId, IsEgress, ReferencedGroupInfo, SecurityGroupRuleId = '' } of rules) {
    const peer = ReferencedGroupInfo?.GroupId ?? '';
    if (peer === GroupId || !ids.includes(peer)) continue;
    const rule = { GroupId, SecurityGroupRuleIds: [SecurityGroupRuleId] };
    await (
      IsEgress === true
        ? client.send(new RevokeSecurityGroupEgressCommand(rule))
        : client.send(new RevokeSecurityGroupIngressCommand(rule))
    ).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof Error && /NotFound/.test(error.name);
}

/** Requests a deletion, and resolves to false while it is in progress. */
type Remover = (ec2: EC2Client, id: string) => Promise<boolean>;

const removers: Readonly<Record<ResourceKind, Remover>> = {
  instance: async (ec2, id) => {
    const [seen] = await describeInstances(ec2, { InstanceIds: [id] });
    if (seen === undefined || seen.state === 'terminated') return true;
    if (seen.state !== 'shutting-down') await ec2.send(new TerminateInstancesCommand({ InstanceIds: [id] }));
    return false;
  },
  'network-interface': sent((ec2, NetworkInterfaceId) =>
    ec2.send(new DeleteNetworkInterfaceCommand({ NetworkInterfaceId })),
  ),
  volume: sent((ec2, VolumeId) => ec2.send(new DeleteVolumeCommand({ VolumeId }))),
  snapshot: sent((ec2, SnapshotId) => ec2.send(new DeleteSnapshotCommand({ SnapshotId }))),
  'launch-template': sent((ec2, LaunchTemplateId) =>
    ec2.send(new DeleteLaunchTemplateCommand({ LaunchTemplateId })),
  ),
  'security-group': sent((ec2, GroupId) => ec2.send(new DeleteSecurityGroupCommand({ GroupId }))),
  subnet: async (ec2, SubnetId) => {
    const reserved = await ec2.send(new GetSubnetCidrReservationsCommand({ SubnetId }));
    for (const { SubnetCidrReservationId } of reserved.SubnetIpv4CidrReservations ?? []) {
      await ec2.send(new DeleteSubnetCidrReservationCommand({ SubnetCidrReservationId }));
    }
    await ec2.send(new DeleteSubnetCommand({ SubnetId }));
    return true;
  },
  'route-table': async (ec2, id) => {
    const { RouteTables = [] } = await ec2.send(new DescribeRouteTablesCommand({ RouteTableIds: [id] }));
    for (const { Main, RouteTableAssociationId: AssociationId } of RouteTables[0]?.Associations ?? []) {
      if (Main !== true) await ec2.send(new DisassociateRouteTableCommand({ AssociationId }));
    }
    await ec2.send(new DeleteRouteTableCommand({ RouteTableId: id }));
    return true;
  },
  'internet-gateway': async (ec2, InternetGatewayId) => {
    const which = new DescribeInternetGatewaysCommand({ InternetGatewayIds: [InternetGatewayId] });
    const { InternetGateways = [] } = await ec2.send(which);
    for (const { VpcId } of InternetGateways[0]?.Attachments ?? []) {
      await ec2.send(new DetachInternetGatewayCommand({ InternetGatewayId, VpcId }));
    }
    await ec2.send(new DeleteInternetGatewayCommand({ InternetGatewayId }));
    return true;
  },
  vpc: sent((ec2, VpcId) => ec2.send(new DeleteVpcCommand({ VpcId }))),
  'key-pair': async (ec2, name) => {
    await deleteKeyPair(ec2, name);
    return true;
  },
};

async function removeEndpoint(ec2: EC2Client, id: string): Promise<boolean> {
  const which = { VpcEndpointIds: [id] };
  try {
    const { VpcEndpoints = [] } = await ec2.send(new DescribeVpcEndpointsCommand(which));
    const state = VpcEndpoints[0]?.State?.toLowerCase() ?? 'deleted';
    if (state !== 'deleted' && state !== 'deleting') await ec2.send(new DeleteVpcEndpointsCommand(which));
    return state === 'deleted';
  } catch (error) {
    if (error instanceof Error && /NotFound/.test(error.name)) return true;
    throw error;
  }
}

/** A remover for resources that are deleted by a single call. */
function sent(remove: (ec2: EC2Client, id: string) => Promise<unknown>): Remover {
  return async (ec2, id) => {
    await remove(ec2, id);
    return true;
  };
}
