import { clusterInstances, listVpcs } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { EC2Client } from '@aws-sdk/client-ec2';
import type { Config } from '../../config/config.js';
import { defaults } from '../session/resolve-settings.js';
import type { ClusterId } from '../session/cluster-stores.js';

/** What a command is going to make, beside what is there. */
export interface Need {
  readonly vpcs: number;
  /** Instances that run beside those that are there. */
  readonly instances: number;
  readonly instanceType: string;
  /** The cluster that is there; null while it is not whole. */
  readonly description: ClusterDescription | null;
}

/** What a cluster has in the account already, whole or not. */
interface Has {
  readonly vpcs: number;
  /** Instances that run, and count against the account's quota therefore. */
  readonly instances: number;
  /** Null while its stack is not whole. */
  readonly description: ClusterDescription | null;
}

/**
 * What a cluster still takes of an account: a `create` that was stopped has made a part of it, which the account counts as
 * used. Changes nothing.
 */
export async function needHere(
  ec2: EC2Client,
  own: ClusterId,
  config: Config,
  description: ClusterDescription | null,
): Promise<Need> {
  const [vpcs, instances] = await Promise.all([listVpcs(ec2), clusterInstances(ec2, own)]);
  return needBeside(config, {
    vpcs: vpcs.filter(
      ({ environment, cluster }) => environment === own.environment && cluster === own.cluster,
    ).length,
    instances: instances.filter(({ state }) => state === 'pending' || state === 'running').length,
    description,
  });
}

/** The same of what was read. Pure. */
export function needBeside(
  asked: Pick<Config, 'nodes' | 'instanceType' | 'subnets'>,
  { vpcs, instances, description }: Has,
): Need {
  const nodes = description?.nodes.length ?? asked.nodes ?? defaults.nodes;
  return {
    vpcs: vpcs === 0 && asked.subnets === undefined && description?.network === undefined ? 1 : 0,
    // Of a whole cluster one more: a node's new machine boots while the old one still serves.
    instances: Math.max(1, nodes - instances),
    instanceType: asked.instanceType ?? description?.choices?.instanceType ?? defaults.instanceType,
    description,
  };
}
