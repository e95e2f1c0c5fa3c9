/**
 * The `ignore_changes` lists: attributes that Terraform sets at creation and then leaves to other tools. They always include tags, because
 * backups, cost reports and cleanups select by tag. Moult's ownership tags are the provider's default tags, so they are still enforced.
 */
export const ignoredChanges: Readonly<
  Record<
    'tagged' | 'volume' | 'vpc' | 'subnet' | 'addressHolder' | 'role' | 'launchTemplate' | 'bucketRules',
    readonly string[]
  >
> = {
  tagged: ['tags'],
  /** A volume's size is not in this list of ignored attributes, so Terraform manages it. It can only grow: see `ClusterSpec.volumeSizes`. */
  volume: ['tags', 'type', 'iops', 'throughput', 'multi_attach_enabled'],
  vpc: ['tags', 'assign_generated_ipv6_cidr_block', 'ipv6_ipam_pool_id', 'ipv6_netmask_length'],
  subnet: [
    'tags',
    'map_public_ip_on_launch',
    'ipv6_cidr_block',
    'assign_ipv6_address_on_creation',
    'enable_dns64',
    'enable_resource_name_dns_a_record_on_launch',
    'enable_resource_name_dns_aaaa_record_on_launch',
  ],
  /**
   * Terraform ignores the private addresses of the network interface that holds unused service addresses, because Moult moves addresses to
   * and from it.
   */
  addressHolder: ['tags', 'private_ips', 'private_ips_count', 'private_ip_list'],
  role: ['tags', 'description', 'max_session_duration', 'permissions_boundary'],
  launchTemplate: [
    'tags',
    'description',
    'default_version',
    'disable_api_stop',
    'disable_api_termination',
    'monitoring',
    'credit_specification',
    'cpu_options',
    'placement',
    'license_specification',
    'capacity_reservation_specification',
    'maintenance_options',
    'ebs_optimized',
    'instance_initiated_shutdown_behavior',
    'private_dns_name_options',
    'enclave_options',
    'hibernation_options',
  ],
  /**
   * Terraform ignores the bucket's encryption and lifecycle rules after creation, because the account's owner may add rules to the same
   * lists.
   */
  bucketRules: ['rule'],
};
