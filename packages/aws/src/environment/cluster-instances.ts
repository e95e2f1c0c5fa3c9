import type { EC2Client } from '@aws-sdk/client-ec2';
import { ownerFilters } from '../ec2/cluster.js';
import { describeInstances, type InstanceFacts } from '../ec2/instance.js';
import { isClientAgent, tagKeys, tagOf } from '../ec2/tags.js';

/** An instance of a cluster, with the node and template version from its tags. */
export interface ClusterInstance extends InstanceFacts {
  readonly node: string | undefined;
  /** The launch template version that the instance was launched from; 0 if unknown. */
  readonly templateVersion: number;
}

/** A cluster's instances that are not terminated, excluding application instances with a client agent. */
export async function listClusterInstances(
  ec2: EC2Client,
  of: { readonly environment: string; readonly cluster: string },
): Promise<readonly ClusterInstance[]> {
  const states = ['pending', 'running', 'stopping', 'stopped'];
  const Filters = [...ownerFilters(of), { Name: 'instance-state-name', Values: states }];
  const found = await describeInstances(ec2, { Filters });
  const members = found.filter(({ tags }) => !isClientAgent(tags));
  return members.map((one) => ({
    ...one,
    node: tagOf(one.tags, tagKeys.node),
    templateVersion: Number(tagOf(one.tags, tagKeys.templateVersion) ?? 0),
  }));
}
