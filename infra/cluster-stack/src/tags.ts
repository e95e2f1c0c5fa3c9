import { TerraformResource } from 'cdktf';
import type { Construct } from 'constructs';
import type { ClusterSpec } from './cluster-spec.js';
import { tagKeys } from './tag-keys.js';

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
 * Adds the user's tags to every resource that supports tags. They are not set as the provider's default tags, because changing those would
 * update the launch template, and a new template version makes an upgrade replace every node.
 */
export function addTags(stack: Construct, tags: ClusterSpec['tags'] = {}): void {
  if (Object.keys(tags).length === 0) return;
  for (const resource of stack.node.findAll()) {
    if (!(resource instanceof TerraformResource && 'tagsInput' in resource)) continue;
    Object.assign(resource, { tags: { ...tags, ...(resource.tagsInput as object | undefined) } });
  }
}
