import { z } from 'zod';
import { routeMetric } from './names.js';
import { HostCommandFailed, hostCommand } from './host-command.js';

/**
 * Adds a blackhole route for a VPC's CIDR block, so that its traffic never leaves this host and reaches a real machine with the same
 * address. The bridge's route takes precedence; the blackhole is added before it and removed after it.
 */
export async function addBlackhole(cloudId: string, cidr: string): Promise<void> {
  await hostCommand('ip', ['route', 'replace', 'blackhole', cidr, 'metric', String(routeMetric(cloudId))]);
}

/** Removes one of the cloud's blackhole routes, if it exists. */
export async function removeBlackhole(cloudId: string, cidr: string): Promise<void> {
  const args = ['route', 'del', 'blackhole', cidr, 'metric', String(routeMetric(cloudId))];
  await hostCommand('ip', args).catch((error: unknown) => {
    if (error instanceof HostCommandFailed && error.stderr.includes('No such process')) return;
    throw error;
  });
}

const routesSchema = z.array(z.object({ dst: z.string(), metric: z.number().optional() }));

/** Lists the destinations of the cloud's blackhole routes, from the kernel's routing table. */
export async function blackholes(cloudId: string): Promise<string[]> {
  const json = await hostCommand('ip', ['-4', '-json', 'route', 'show', 'type', 'blackhole']);
  const routes = routesSchema.parse(JSON.parse(json || '[]'));
  return routes.filter((route) => route.metric === routeMetric(cloudId)).map((route) => route.dst);
}
