/** A partition of AWS: the second part of its ARNs, and the domain of its endpoints. */
export interface Partition {
  readonly partition: string;
  readonly domain: string;
}

/** The partitions other than `aws`, by region prefix (partitions.json of the AWS SDKs). */
const others: readonly (readonly [begins: string, partition: string, domain: string])[] = [
  ['cn-', 'aws-cn', 'amazonaws.com.cn'],
  ['us-gov-', 'aws-us-gov', 'amazonaws.com'],
  ['eusc-', 'aws-eusc', 'amazonaws.eu'],
  ['us-iso-', 'aws-iso', 'c2s.ic.gov'],
  ['us-isob-', 'aws-iso-b', 'sc2s.sgov.gov'],
  ['eu-isoe-', 'aws-iso-e', 'cloud.adc-e.uk'],
  ['us-isof-', 'aws-iso-f', 'csp.hci.ic.gov'],
];

/** The partition that a region belongs to. */
export function partitionOf(region: string): Partition {
  const [, partition = 'aws', domain = 'amazonaws.com'] =
    others.find(([begins]) => region.startsWith(begins)) ?? [];
  return { partition, domain };
}
