import {
  type _InstanceType,
  DescribeInstanceTypeOfferingsCommand,
  DescribeInstanceTypesCommand,
  type EC2Client,
  type InstanceTypeInfo,
} from '@aws-sdk/client-ec2';
import { withAllPages } from '../calls/all-pages.js';

/** The properties of an instance type that Moult depends on. */
export interface InstanceTypeFound {
  /** `nitro` or `xen`. Bare-metal types report none, and count as Nitro. */
  readonly hypervisor: string;
  /** For example `x86_64` or `arm64`. */
  readonly architectures: readonly string[];
  /** The number of vCPUs, which quotas count. */
  readonly processors?: number;
  /** The default number of cores. */
  readonly cores?: number;
  readonly threadsPerCore?: number;
  readonly memoryMiB?: number;
  /** The sustained throughput to all EBS volumes together. Small types exceed it for about 30 minutes a day. */
  readonly ebsMiBps?: number;
}

/** An instance type; null when the region has none of that name. */
export async function findInstanceType(ec2: EC2Client, name: string): Promise<InstanceTypeFound | null> {
  try {
    const InstanceTypes = [name as _InstanceType];
    const { InstanceTypes: [found] = [] } = await ec2.send(
      new DescribeInstanceTypesCommand({ InstanceTypes }),
    );
    if (found === undefined) return null;
    return { ...typeFrom(found), ...readBandwidth(found) };
  } catch (error) {
    if (error instanceof Error && error.name === 'InvalidInstanceType') return null;
    throw error;
  }
}

function readBandwidth({ EbsInfo }: InstanceTypeInfo): Pick<InstanceTypeFound, 'ebsMiBps'> {
  const megabytes = EbsInfo?.EbsOptimizedInfo?.BaselineThroughputInMBps;
  return megabytes === undefined ? {} : { ebsMiBps: (megabytes * 1e6) / 2 ** 20 };
}

function typeFrom({
  Hypervisor,
  MemoryInfo,
  ProcessorInfo,
  VCpuInfo = {},
}: InstanceTypeInfo): InstanceTypeFound {
  const { DefaultVCpus, DefaultCores, DefaultThreadsPerCore } = VCpuInfo;
  return {
    hypervisor: Hypervisor ?? 'nitro',
    architectures: ProcessorInfo?.SupportedArchitectures ?? [],
    ...(MemoryInfo?.SizeInMiB === undefined ? {} : { memoryMiB: MemoryInfo.SizeInMiB }),
    ...(DefaultVCpus === undefined ? {} : { processors: DefaultVCpus }),
    ...(DefaultCores === undefined ? {} : { cores: DefaultCores }),
    ...(DefaultThreadsPerCore === undefined ? {} : { threadsPerCore: DefaultThreadsPerCore }),
  };
}

/** The sorted zones of the region that offer an instance type. Few types are offered in all of them. */
export async function listZonesOffering(ec2: EC2Client, type: string): Promise<readonly string[]> {
  const Filters = [{ Name: 'instance-type', Values: [type] }];
  const command = new DescribeInstanceTypeOfferingsCommand({ LocationType: 'availability-zone', Filters });
  const { InstanceTypeOfferings = [] } = await ec2.send(withAllPages(command));
  return InstanceTypeOfferings.flatMap(({ Location }) => Location ?? []).sort();
}

/**
 * Why Moult cannot use an instance type with an image of this `architecture`; null if it can. The type must be Nitro, because host keys are
 * read from the latest console output (EC2 user guide, "Instance console output"). Pure.
 */
export function unfit(
  name: string,
  type: InstanceTypeFound | null,
  architecture: string | null,
): string | null {
  if (type === null) return `Instance type ${name} does not exist in this region.`;
  if (type.hypervisor !== 'nitro') {
    return `Instance type ${name} is not a Nitro type, which Moult needs to read SSH host keys from the console: choose one like t3.small.`;
  }
  const isOther =
    architecture !== null && type.architectures.length > 0 && !type.architectures.includes(architecture);
  return isOther
    ? `Instance type ${name} is for ${type.architectures.join(' and ')}, and the image for ${architecture}: choose a type of the image's architecture, or set image.architecture in moult.config.ts and build the image again.`
    : null;
}
