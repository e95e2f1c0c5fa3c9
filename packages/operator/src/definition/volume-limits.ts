import type { ResolvedCluster } from './resolved.js';

type Volume = ResolvedCluster['volume'];
type VolumeProblem = { readonly key: string; readonly message: string } | null;

/**
 * EBS's limits for the types with provisioned IOPS. The smallest number of IOPS is allowed at any size.
 * https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html and https://docs.aws.amazon.com/ebs/latest/userguide/provisioned-iops.html
 */
const limits = {
  gp3: { minGiB: 1, minIops: 3_000, maxIops: 80_000, iopsPerGiB: 500 },
  io1: { minGiB: 4, minIops: 100, maxIops: 64_000, iopsPerGiB: 50 },
  io2: { minGiB: 4, minIops: 100, maxIops: 256_000, iopsPerGiB: 1_000 },
} as const;

/**
 * The highest throughput (MiB/s) that version 5 of Terraform's AWS provider accepts, although gp3 allows 2,000.
 * https://github.com/hashicorp/terraform-provider-aws/issues/44514
 */
export const maxThroughput = 1_000;

/** The first setting of a data volume that EC2 or Terraform would refuse, with its key in the definition. Null if there is none. Pure. */
export function volumeProblem(volume: Volume): VolumeProblem {
  return iopsProblem(volume) ?? throughputProblem(volume);
}

/** gp3 needs at least 125 MiB/s, and allows at most 0.25 MiB/s for each provisioned IOPS. */
function throughputProblem({ type, throughput, iops = limits.gp3.minIops }: Volume): VolumeProblem {
  const key = 'volume.throughput';
  if (throughput === undefined) return null;
  if (type !== 'gp3') return { key, message: `cannot be set for ${type}: remove it, or use gp3` };
  if (throughput < 125 || throughput > maxThroughput) {
    const message = `must be from 125 to ${String(maxThroughput)} MiB/s, which is the range that Terraform's AWS provider accepts`;
    return { key, message };
  }
  if (throughput * 4 <= iops) return null;
  return {
    key,
    message: `can be at most ${String(Math.floor(iops / 4))} with ${String(iops)} IOPS: lower it, or raise volume.iops to ${String(throughput * 4)}`,
  };
}

function iopsProblem({ type, sizeGiB, iops }: Volume): VolumeProblem {
  const key = 'volume.iops';
  if (type === 'gp2')
    return iops === undefined ? null : { key, message: 'cannot be set for gp2: remove it, or use gp3' };
  if (iops === undefined) return type === 'gp3' ? null : { key, message: 'is required for io1 and io2' };
  const { minGiB, minIops, maxIops, iopsPerGiB } = limits[type];
  if (sizeGiB < minGiB)
    return { key: 'volume.sizeGiB', message: `must be at least ${String(minGiB)} for ${type}` };
  if (iops < minIops || iops > maxIops)
    return { key, message: `must be from ${String(minIops)} to ${String(maxIops)} for ${type}` };
  const allowed = Math.max(minIops, sizeGiB * iopsPerGiB);
  if (iops <= allowed) return null;
  const neededGiB = Math.ceil(iops / iopsPerGiB);
  return {
    key,
    message: `can be at most ${String(allowed)} for ${String(sizeGiB)} GiB of ${type}: lower it, or raise volume.sizeGiB to ${String(neededGiB)}`,
  };
}
