import { z } from 'zod';

/** Name of a region in any partition of AWS: `eu-central-1`, `us-gov-west-1`, `eusc-de-east-1`. */
export const regionSchema: z.ZodType<string, string> = z
  .string()
  .regex(/^[a-z]{2,4}(-[a-z]+)+-\d$/, 'must be a region like eu-central-1');

/** The partitions other than `aws`, by region prefix (AWS, "Amazon Resource Names"). */
const partitions: readonly (readonly [begins: string, partition: string])[] = [
  ['cn-', 'aws-cn'],
  ['us-gov-', 'aws-us-gov'],
  ['eusc-', 'aws-eusc'],
  ['us-iso-', 'aws-iso'],
  ['us-isob-', 'aws-iso-b'],
  ['eu-isoe-', 'aws-iso-e'],
  ['us-isof-', 'aws-iso-f'],
];

/** The partition of a region: the second part of every ARN there. Pure. */
export function partitionOf(region: string): string {
  return partitions.find(([begins]) => region.startsWith(begins))?.[1] ?? 'aws';
}

/**
 * EC2's service principal in a trust policy. Only China has a different one:
 * https://github.com/hashicorp/terraform-provider-aws/pull/47141. Pure.
 */
function ec2Principal(region: string): string {
  return partitionOf(region) === 'aws-cn' ? 'ec2.amazonaws.com.cn' : 'ec2.amazonaws.com';
}

/** The trust policy that lets EC2 instances assume a role. Pure. */
export function trustEc2(region: string): string {
  const allow = { Effect: 'Allow', Principal: { Service: ec2Principal(region) }, Action: 'sts:AssumeRole' };
  return JSON.stringify({ Version: '2012-10-17', Statement: [allow] });
}
