import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { routeMetric } from './names.js';
import { HostCommandFailed, runHostCommand } from './host-command.js';
import { HostConflict } from './port.js';

/**
 * Adds a blackhole route for a VPC's CIDR block, so that its traffic never leaves this host and reaches a real machine with the same
 * address. The bridge's route takes precedence; the blackhole is added before it and removed after it.
 * Throws {@link HostConflict} if the route has no effect. It is then still in place.
 */
export async function addBlackhole(cloudId: string, cidr: string): Promise<void> {
  await runHostCommand('ip', ['route', 'replace', 'blackhole', cidr, 'metric', String(routeMetric(cloudId))]);
  await requireBlackholed(cidr);
}

/** Queries the kernel's routing decision, because a VPN's policy rule can select another table before the main one. No packet is sent. */
async function requireBlackholed(cidr: string): Promise<void> {
  // A block's last address is never an instance's, so it has no route of its own.
  const address = ipaddr.IPv4.broadcastAddressFromCIDR(cidr).toString();
  const route = await runHostCommand('ip', ['route', 'get', address]).catch((error: unknown) => {
    // The kernel answers EINVAL for a blackhole route.
    if (error instanceof HostCommandFailed && error.stderr.includes('Invalid argument')) return undefined;
    throw error;
  });
  if (route === undefined) return;
  const [summary = ''] = route.split('\n');
  throw new HostConflict(
    `Traffic to ${cidr} would leave this host (${summary.trim()}). If a VPN causes this, disconnect it, or give all local networks ` +
      'precedence over it with "ip rule add priority 1 lookup main suppress_prefixlength 0".',
  );
}

/** Removes one of the cloud's blackhole routes, if it exists. */
export async function removeBlackhole(cloudId: string, cidr: string): Promise<void> {
  const args = ['route', 'del', 'blackhole', cidr, 'metric', String(routeMetric(cloudId))];
  await runHostCommand('ip', args).catch((error: unknown) => {
    if (error instanceof HostCommandFailed && error.stderr.includes('No such process')) return;
    throw error;
  });
}

const routesSchema = z.array(z.object({ dst: z.string(), metric: z.number().optional() }));

/** Lists the destinations of the cloud's blackhole routes, from the kernel's routing table. */
export async function listBlackholes(cloudId: string): Promise<string[]> {
  const json = await runHostCommand('ip', ['-4', '-json', 'route', 'show', 'type', 'blackhole']);
  const routes = routesSchema.parse(JSON.parse(json || '[]'));
  return routes.filter((route) => route.metric === routeMetric(cloudId)).map((route) => route.dst);
}
