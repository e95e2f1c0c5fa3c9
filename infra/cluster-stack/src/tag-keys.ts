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
  /** Marks a volume as created empty, which permits formatting it once. The engine overwrites the value. */
  format: 'moult:format',
  /** Marks a volume that holds data. The engine sets this tag, and never formats a volume that has it. */
  initialised: 'moult:initialised',
  /** Records the CIDR block of the node's VPC on its data volume, so that a cluster re-created from kept volumes gets the same addresses. */
  block: 'moult:block',
  /** Records the node's subnet on its data volume, if the cluster is in an existing VPC. */
  subnet: 'moult:subnet',
  serviceAddress: 'moult:service-address',
  /** Lists the services of an isolated cluster's VPC endpoints. Set on their security group. */
  endpoints: 'moult:endpoints',
} as const;
