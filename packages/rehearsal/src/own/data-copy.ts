import type { ClusterRelease } from '@moult/cli';
import type { CopySource } from '@moult/operator/internal';
import { requireCapability } from '@moult/service';
import type { RehearsedService } from '../rehearsed-service.js';

/** The limits (ms) of a rehearsal on real data, whose restore and upgrade may take hours. */
export const copyLimits = {
  /** Lifetime of the copied cluster. Afterwards, `sweep` may delete it. */
  lifeMs: 86_400_000,
  /** Maximum duration of the client traffic, limited because its history is kept in memory. */
  trafficMs: 14_400_000,
} as const;

/**
 * Isolates the network of a rehearsal on real data. Safety rule: both the old and the new configuration are isolated, so that neither
 * creating nor upgrading the copied cluster opens a route to production. Pure.
 */
export function isolateCopy(service: RehearsedService, copy: CopySource): RehearsedService {
  const { awsCalls = ['ec2', 'ssm'] } = requireCapability(service.from.service, 'provisioning');
  const isolated = (release: ClusterRelease): ClusterRelease => ({
    ...release,
    stack: { ...release.stack, isolation: { endpoints: awsCalls } },
  });
  const from = isolated(service.from);
  return { ...service, from, to: { ...isolated(service.to), previous: from }, copy };
}

/**
 * The prefix of the keys that a rehearsal writes. On a copy of real data, it includes the random environment name, so that real keys are
 * never read or overwritten. Pure.
 */
export function keyPrefix({ copy }: Pick<RehearsedService, 'copy'>, environment: string): string {
  return copy === undefined ? 'rehearsal/' : `rehearsal/${environment}/`;
}
