import { createHash } from 'node:crypto';
import { z } from 'zod';

/** Cloud ids are part of container, bridge and file names, hence the narrow alphabet. */
export const cloudIdSchema: z.ZodType<string> = z
  .string()
  .regex(
    /^[a-z0-9][a-z0-9-]{0,31}$/,
    'a cloud id is 1-32 of a-z, 0-9 and -, and begins with a letter or digit',
  );

/** The Docker labels on every container, network and captured image, so that cleanup can find them without other records. */
export const label = {
  cloud: 'local-cloud.cloud',
  machine: 'local-cloud.machine',
  vpc: 'local-cloud.vpc',
  image: 'local-cloud.image',
  base: 'local-cloud.base',
} as const;

export function containerName(cloudId: string, instanceId: string): string {
  return `lc-${cloudId}-${instanceId}`;
}

export function networkName(cloudId: string, vpcId: string): string {
  return `lc-${cloudId}-${vpcId}`;
}

/** Returns a VPC's bridge name. The ids are hashed, because interface names are limited to 15 characters (IFNAMSIZ). */
export function bridgeName(cloudId: string, vpcId: string): string {
  return `lc${digest(`${cloudId}/${vpcId}`).slice(0, 11)}`;
}

export function imageTag(cloudId: string, imageId: string): string {
  return `lc-${cloudId}:${imageId}`;
}

/** Returns the comment that marks a cloud's iptables rules. Without a VPC id it is a prefix that matches all of them. */
export function ruleComment(cloudId: string, vpcId?: string): string {
  return `local-cloud/${cloudId}/${vpcId ?? ''}`;
}

/**
 * Returns the metric that identifies a cloud's blackhole routes, since routes have no labels. It is far above what network managers use, so
 * a real route for the same destination always wins.
 */
export function routeMetric(cloudId: string): number {
  return 1_000_000_000 + (Number.parseInt(digest(cloudId).slice(0, 8), 16) % 1_000_000_000);
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
