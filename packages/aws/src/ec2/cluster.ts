import type { Filter, Tag } from '@aws-sdk/client-ec2';
import type { Failure } from '../calls/failure-of.js';
import { tagKeys, tagOf } from './tags.js';

/** The infrastructure of one cluster, as the adapters need it. Terraform's outputs provide all of it. */
export interface ClusterSite {
  readonly environment: string;
  readonly cluster: string;
  readonly nodes: readonly NodeSite[];
  /** The members' security group. Required if `network` is set. */
  readonly securityGroupId?: string;
  /** Present for a cluster in an existing VPC that Moult did not create. */
  readonly network?: {
    /** Whether instances get a public address, regardless of their subnet's default. */
    readonly publicAddresses: 'yes' | 'no';
    /** For each zone, the network interface that holds the service addresses of nodes without an instance. */
    readonly holders: Readonly<Record<string, string>>;
  };
  /**
   * Additional tags for every created resource, such as the release or an expiry. They must not change when a run resumes, because EC2's
   * idempotency tokens cover the tags.
   */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional tags for instances only, which the image reads from the instance metadata. */
  readonly instanceTags?: Readonly<Record<string, string>>;
}

/** A node's zone, subnet, data volume and service address. */
export interface NodeSite {
  readonly name: string;
  readonly zone: string;
  readonly subnetId: string;
  readonly volumeId: string;
  readonly serviceAddress: string;
}

/** The tags that mark a resource as belonging to the cluster. */
export function ownerTags(site: ClusterSite): Record<string, string> {
  return { ...site.tags, [tagKeys.environment]: site.environment, [tagKeys.cluster]: site.cluster };
}

/** The EC2 filters that select the cluster's resources. */
export function ownerFilters(site: Pick<ClusterSite, 'environment' | 'cluster'>): Filter[] {
  return [
    { Name: `tag:${tagKeys.environment}`, Values: [site.environment] },
    { Name: `tag:${tagKeys.cluster}`, Values: [site.cluster] },
  ];
}

/**
 * Checks by its tags that a resource belongs to the cluster. Returns null if so, and otherwise the failure. An untagged resource gives
 * `again`, because tags may appear late.
 */
export function foreignOwner(
  site: ClusterSite,
  resource: { readonly id: string; readonly tags: readonly Tag[] },
): Failure | null {
  const environment = tagOf(resource.tags, tagKeys.environment);
  const cluster = tagOf(resource.tags, tagKeys.cluster);
  if (environment === site.environment && cluster === site.cluster) return null;
  if (environment === undefined && cluster === undefined) {
    return { kind: 'again', because: `${resource.id} has no owner tags yet.` };
  }
  const owner = `${environment ?? '?'}/${cluster ?? '?'}`;
  return {
    kind: 'refused',
    because: `${resource.id} belongs to ${owner}, not to ${site.environment}/${site.cluster}.`,
  };
}

/** EC2's maximum length of a tag value (EC2 user guide, "Tag restrictions"). */
const longestTag = 256;

/** The tags of a node's instance, which its image reads from the instance metadata. */
export function instanceTags(site: ClusterSite, node: NodeSite): Record<string, string> {
  const peers = site.nodes.map((one) => one.serviceAddress).join(',');
  return {
    ...site.instanceTags,
    Name: node.name,
    ...ownerTags(site),
    [tagKeys.node]: node.name,
    [tagKeys.volume]: node.volumeId,
    [tagKeys.serviceAddress]: node.serviceAddress,
    // If the list of peer addresses is too long for a tag, the tag is left empty and the instance finds its peers through the EC2 API.
    [tagKeys.peers]: peers.length <= longestTag ? peers : '',
    [tagKeys.servers]: String(site.nodes.length),
  };
}
