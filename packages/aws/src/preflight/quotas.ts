import { type EC2Client, type Instance, paginateDescribeInstances } from '@aws-sdk/client-ec2';
import { GetServiceQuotaCommand, type ServiceQuotasClient } from '@aws-sdk/client-service-quotas';
import { listVpcs } from '../environment/networks.js';

/** A limit of the account in a region, and how much of it is used. */
export interface Quota {
  /** The quota's name in the AWS console. */
  readonly name: string;
  readonly limit: number;
  readonly used: number;
}

/**
 * The vCPU quota for running on-demand instances of the standard families (A, C, D, H, I, M, R, T, Z).
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/ec2-on-demand-instances.html#ec2-on-demand-instances-limits
 */
export async function readProcessorQuota(quotas: ServiceQuotasClient, ec2: EC2Client): Promise<Quota> {
  const { name, limit } = await readLimit(quotas, { ServiceCode: 'ec2', QuotaCode: 'L-1216C47A' });
  let used = 0;
  const Filters = [{ Name: 'instance-state-name', Values: ['pending', 'running'] }];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client: ec2 }, { Filters }))
    for (const instance of Reservations.flatMap(({ Instances = [] }) => Instances))
      used += processorsOf(instance);
  return { name, limit, used };
}

/** Whether a type counts against {@link readProcessorQuota}. `dl`, `hpc`, `inf`, `mac` and `trn` have quotas of their own. */
export function isStandardType(instanceType: string): boolean {
  return /^([acdhimrtz]|im|is)\d/.test(instanceType);
}

/** The vCPUs that an instance counts against the quota; 0 for Spot instances and other families. */
function processorsOf({ CpuOptions, InstanceType, InstanceLifecycle }: Instance): number {
  if (!isStandardType(InstanceType ?? '') || InstanceLifecycle !== undefined) return 0;
  return (CpuOptions?.CoreCount ?? 0) * (CpuOptions?.ThreadsPerCore ?? 1);
}

/**
 * VPCs of the region. With `account`, VPCs that other accounts share with it are not counted.
 * https://docs.aws.amazon.com/vpc/latest/userguide/amazon-vpc-limits.html
 */
export async function readVpcQuota(
  quotas: ServiceQuotasClient,
  ec2: EC2Client,
  account?: string,
): Promise<Quota> {
  const { name, limit } = await readLimit(quotas, { ServiceCode: 'vpc', QuotaCode: 'L-F678F1CE' });
  const own = (await listVpcs(ec2)).filter(
    ({ owner = account }) => account === undefined || owner === account,
  );
  return { name, limit, used: own.length };
}

/**
 * The number of rules that a security group may have in each direction.
 * https://docs.aws.amazon.com/vpc/latest/userguide/amazon-vpc-limits.html#vpc-limits-security-groups
 */
export function readRuleQuota(quotas: ServiceQuotasClient): Promise<Omit<Quota, 'used'>> {
  return readLimit(quotas, { ServiceCode: 'vpc', QuotaCode: 'L-0EA8095F' });
}

async function readLimit(
  quotas: ServiceQuotasClient,
  code: { readonly ServiceCode: string; readonly QuotaCode: string },
): Promise<Omit<Quota, 'used'>> {
  const { Quota } = await quotas.send(new GetServiceQuotaCommand(code));
  if (Quota?.Value === undefined) throw new Error(`AWS reports no value for the quota ${code.QuotaCode}`);
  return { name: Quota.QuotaName ?? code.QuotaCode, limit: Quota.Value };
}
