import type { Tag } from '@aws-sdk/client-ec2';

/**
 * Moult's tag keys. They contain no slash or space, because EC2 exposes only such keys in the instance metadata (AWS, "Work with instance
 * tags in instance metadata").
 */
export const tagKeys = {
  environment: 'moult:environment',
  cluster: 'moult:cluster',
  /** The release that created the resource, such as `infra-v1`. */
  release: 'moult:release',
  /** On every resource of a temporary environment: the time (ISO 8601) after which `sweep` may delete it. */
  expires: 'moult:expires',
  node: 'moult:node',
  /** On the kept volume of a node that a resize has removed: the node's name. */
  removedNode: 'moult:removed-node',
  /** On an instance: the launch template version that it was launched from, which DescribeInstances does not report. */
  templateVersion: 'moult:template-version',
  /** The idempotency token of the call that created the resource. */
  token: 'moult:token',
  plan: 'moult:plan',
  /** On a snapshot of a root volume: the instance that the volume belonged to. */
  instance: 'moult:instance',
  /** The image's name. This tag and the next two (version and promotion status) are set on images. */
  image: 'moult:image',
  version: 'moult:version',
  status: 'moult:status',
  /** On an image: its comma-separated sources, such as `consul=debian:1.8.7:SHA256`. */
  sources: 'moult:sources',
  vpcBlocks: 'moult:vpc-blocks',
  conversion: 'moult:conversion',
  /** `synced` on an image whose service syncs a write before it acknowledges it. */
  writes: 'moult:writes',
  /** On a copy of a pinned image: the id of the original. */
  copyOf: 'moult:copy-of',
  /** On an image: when a build last reused it (ISO 8601), which ranks it as new. */
  found: 'moult:found',
  /** On an instance: the id of the volume that its image must mount. */
  volume: 'moult:volume',
  /** On an instance: the node's service address, and the comma-separated addresses of all nodes. */
  serviceAddress: 'moult:service-address',
  peers: 'moult:peers',
  /** Lists the services of an isolated cluster's VPC endpoints. Set on their security group. */
  endpoints: 'moult:endpoints',
  /** On an instance: how many nodes the cluster has. */
  servers: 'moult:servers',
  /** Names the one volume that an instance may format, provided that the volume is blank. Set on the instance. */
  initialise: 'moult:initialise',
  /** On a data volume: `empty` from its creation, `zeroed` once an instance may format it, and then `done`. */
  format: 'moult:format',
  /** Marks a volume that holds data and must never be formatted again. */
  initialised: 'moult:initialised',
  /** Records the release and image of the last instance that used a data volume, as `VOLUME RELEASE IMAGE VERSION`. Set on the volume. */
  lastUse: 'moult:last-use',
  /**
   * Tracks the cluster's first creation on each data volume. While the creation is unfinished, the value is a list of volume ids that
   * includes the volume's own. It is `done` afterwards.
   */
  founding: 'moult:founding',
  /** On a data volume: the CIDR block of its node's VPC. */
  block: 'moult:block',
  /** On a data volume of a cluster in an existing VPC: its node's subnet. The volume also has the service address tag. */
  subnet: 'moult:subnet',
  /** On a snapshot: the ID of the backup that it belongs to. */
  backup: 'moult:backup',
  /** On a temporary volume: the instance that reads a backup from it. */
  sourceFor: 'moult:source-for',
  /** On a snapshot or image: the time (ISO 8601) before which it must not be pruned. */
  keepUntil: 'moult:keep-until',
} as const;

/**
 * Whether an instance runs a Consul client agent. It has the same tags as a server, including the cluster's name, but belongs to an
 * application and is not a node.
 */
export function isClientAgent(tags: readonly Tag[] | undefined): boolean {
  return tagOf(tags, 'consul-type') === 'client';
}

/** Tags in the form the API takes. */
export function toTags(tags: Readonly<Record<string, string>>): Tag[] {
  return Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
}

/** The value of a tag, if it is there. */
export function tagOf(tags: readonly Tag[] | undefined, key: string): string | undefined {
  return tags?.find((tag) => tag.Key === key)?.Value;
}
