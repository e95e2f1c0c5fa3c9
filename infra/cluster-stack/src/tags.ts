import { TerraformResource } from 'cdktf';
import type { Construct } from 'constructs';
import type { ClusterSpec } from './cluster-spec.js';

/**
 * Moult's tag keys. They contain no slash or space, because EC2 exposes only such keys in the instance metadata (AWS, "Work with instance
 * tags in instance metadata").
 */
export const tagKeys = {
  environment: 'moult:environment',
  cluster: 'moult:cluster',
  node: 'moult:node',
  release: 'moult:release',
  expires: 'moult:expires',
  /** Set by the engine once the volume holds data. A volume with this tag is never formatted. */
  initialised: 'moult:initialised',
  /** On a data volume: its node's VPC block, so that kept data returns with its old addresses. */
  block: 'moult:block',
  /** On a data volume in an existing VPC: its node's subnet and service address. */
  subnet: 'moult:subnet',
  serviceAddress: 'moult:service-address',
  /** On the security group of an isolated cluster's VPC endpoints: their services. */
  endpoints: 'moult:endpoints',
} as const;

/** The tags on every resource of the stack, by which the leftovers of a killed run can be found. */
export function ownerTags(spec: ClusterSpec): Record<string, string> {
  const { lifetime } = spec;
  return {
    [tagKeys.environment]: spec.environment,
    [tagKeys.cluster]: spec.cluster,
    ...(lifetime.kind === 'throwaway' ? { [tagKeys.expires]: lifetime.expires } : {}),
  };
}

/** The tags on instances and their root volumes. Long-lived resources have no release tag, or every upgrade would modify them all. */
export function releaseTags(spec: ClusterSpec): Record<string, string> {
  return { ...ownerTags(spec), [tagKeys.release]: spec.release };
}

/**
 * Adds the owner's tags to every resource that takes tags. They are not default tags of the provider, because a change of those would update the
 * launch template, which a plan must read as a replacement of every node.
 */
export function addTags(stack: Construct, tags: ClusterSpec['tags'] = {}): void {
  if (Object.keys(tags).length === 0) return;
  for (const resource of stack.node.findAll()) {
    if (!(resource instanceof TerraformResource && 'tagsInput' in resource)) continue;
    Object.assign(resource, { tags: { ...tags, ...(resource.tagsInput as object | undefined) } });
  }
}
