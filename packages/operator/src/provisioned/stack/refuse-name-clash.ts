import type { Resource } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';

type Owner = Pick<Resource, 'environment' | 'cluster'>;

/**
 * Refuses a new cluster whose IAM role, launch template or security groups would have the names of another cluster's: `prod` with `a-b`
 * and `prod-a` with `b` both give `prod-a-b`. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseNameClash(own: Owner, resources: readonly Owner[]): void {
  const wanted = resourceNames(own);
  for (const other of resources) {
    if (other.environment === own.environment && other.cluster === own.cluster) continue;
    const name = resourceNames(other).find((one) => wanted.includes(one));
    if (name === undefined) continue;
    const because = `The cluster ${other.environment}/${other.cluster ?? ''} already uses ${name} as a name for AWS resources: choose another name with --cluster.`;
    throw CommandFailed.of('name-taken', 4, because);
  }
}

function resourceNames({ environment, cluster }: Owner): readonly string[] {
  return cluster === undefined ? [] : [`${environment}-${cluster}`, `${environment}-${cluster}-clients`];
}
