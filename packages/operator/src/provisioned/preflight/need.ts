import { listClusterInstances, listVpcs } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { EC2Client } from '@aws-sdk/client-ec2';
import type { Config } from '../../account/settings/config.js';
import { defaults } from '../session/resolve-settings.js';
import type { ClusterId } from '../session/cluster-stores.js';

/** The additional capacity that a command needs. */
export interface Need {
  readonly vpcs: number;
  /** Instances in addition to the running ones. */
  readonly instances: number;
  readonly instanceType: string;
  /** The existing cluster. Null if its stack is incomplete. */
  readonly description: ClusterDescription | null;
}

/** The existing resources of a complete or partial cluster. */
interface CurrentResources {
  readonly vpcs: number;
  /** Running instances, which count against the account's quota. */
  readonly instances: number;
  /** The existing cluster; null if its Terraform stack is incomplete. */
  readonly description: ClusterDescription | null;
}

/** The capacity that a cluster still needs. Resources from an interrupted `create` already count as used. Changes nothing. */
export async function needHere(
  ec2: EC2Client,
  own: ClusterId,
  config: Config,
  description: ClusterDescription | null,
): Promise<Need> {
  const [vpcs, instances] = await Promise.all([listVpcs(ec2), listClusterInstances(ec2, own)]);
  return needBeside(config, {
    vpcs: vpcs.filter(
      ({ environment, cluster }) => environment === own.environment && cluster === own.cluster,
    ).length,
    instances: instances.filter(({ state }) => state === 'pending' || state === 'running').length,
    description,
  });
}

/** Computes how many more VPCs and instances the cluster needs, given those that exist. Pure. */
export function needBeside(
  asked: Pick<Config, 'nodes' | 'instanceType' | 'subnets'>,
  { vpcs, instances, description }: CurrentResources,
): Need {
  const nodes = Math.max(description?.nodes.length ?? 0, asked.nodes ?? defaults.nodes);
  return {
    vpcs: vpcs === 0 && asked.subnets === undefined && description?.network === undefined ? 1 : 0,
    // A complete cluster still needs one extra instance, because a node's new instance boots while the old one serves.
    instances: Math.max(1, nodes - instances),
    instanceType: asked.instanceType ?? description?.choices?.instanceType ?? defaults.instanceType,
    description,
  };
}
