/** Optional stack settings that only a user's own cluster definition (`moult.config.ts`) can set. */
export interface StackExtras {
  /** The owner's tags for new resources. Terraform does not change the tags of existing ones. */
  readonly tags?: Readonly<Record<string, string>>;
  /** The type of the data volumes. Default: `gp3`. */
  readonly volumeType?: 'gp2' | 'gp3' | 'io1' | 'io2';
  /** Provisioned IOPS of the data volumes. */
  readonly volumeIops?: number;
  /** Provisioned throughput of gp3 data volumes (MiB/s). Without it, they keep the one that they have. */
  readonly volumeThroughput?: number;
  /** Lets the instances use the cluster's folder `archive` in the state bucket. */
  readonly archiveAccess?: true;
  /** Further DNS names for the nodes' certificates. They create no resource, and are recorded in the stack's output. */
  readonly certificateNames?: readonly string[];
  /** ARNs of managed policies to attach to the instance role. */
  readonly rolePolicies?: readonly string[];
  /** Further ports on the members, and the security groups, prefix lists or CIDR blocks that may connect to each. */
  readonly monitoringPorts?: readonly {
    readonly port: number;
    readonly protocol: 'tcp' | 'udp';
    readonly from: readonly string[];
  }[];
  /**
   * Restricts the members' egress to each other and to VPC endpoints for these AWS APIs, and omits `rolePolicies`. Needs a VPC of the cluster's
   * own.
   */
  readonly isolation?: { readonly endpoints: readonly ('ec2' | 'ssm')[] };
}
