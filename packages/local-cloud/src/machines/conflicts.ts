import { z } from 'zod';
import { blockText, overlap, parseBlock, type Block } from './cidr.js';
import { runHostCommand } from './host-command.js';

/** A CIDR block that the host already routes, with a description for error messages. */
export interface UsedBlock {
  readonly block: Block;
  readonly by: string;
  /** The kernel's route type, such as unicast or blackhole. */
  readonly kind: string;
}

const routesSchema = z.array(
  z.object({
    type: z.string().optional(),
    dst: z.string(),
    dev: z.string().optional(),
    /** Omitted for the main table. */
    table: z.string().optional(),
    metric: z.number().optional(),
  }),
);

/** Route types to ignore. They describe the host's own addresses, whose networks also have a unicast route. */
const notDestinations = new Set(['local', 'broadcast', 'multicast', 'anycast']);

/**
 * Parses the IPv4 blocks that the host routes from `ip -json route show table all`. All tables are included, because VPN clients keep their
 * routes outside the main one. Routes with the metric `ours` are this cloud's own blackhole routes.
 */
export function usedBlocks(routesJson: string, ours: number): UsedBlock[] {
  return routesSchema
    .parse(JSON.parse(routesJson))
    .filter((route) => !notDestinations.has(route.type ?? 'unicast') && route.metric !== ours)
    .flatMap((route) => {
      const block = parseBlock(route.dst);
      const kind = route.type ?? 'unicast';
      const by = route.dev === undefined ? `a ${kind} route` : `a route through ${route.dev}`;
      if (block === undefined || isDefaultRoute(block, route.table)) return [];
      return [{ block, kind, by: `${route.dst} (${by})` }];
    });
}

/**
 * A full-tunnel VPN overrides the default route with its halves, 0.0.0.0/1 and 128.0.0.0/1. A VPC's narrower routes take precedence over
 * them, but only within the main table.
 */
function isDefaultRoute({ bits }: Block, table = 'main'): boolean {
  return bits === 0 || (bits === 1 && table === 'main');
}

/** Describes the first route that overlaps the wanted block; undefined if the block is free. */
export function conflictWith(wanted: Block, used: readonly UsedBlock[]): string | undefined {
  return used.find((one) => overlap(wanted, one.block))?.by;
}

/** Parses a VPC's CIDR block; undefined unless its size is between /28 and /16, as AWS requires (VPC user guide, "VPC CIDR blocks"). */
export function vpcBlock(cidr: string): Block | undefined {
  const block = parseBlock(cidr);
  return block && cidr.includes('/') && block.bits >= 16 && block.bits <= 28 ? block : undefined;
}

/** Reads the host's routes. */
export async function readUsedBlocks(ours: number): Promise<UsedBlock[]> {
  return usedBlocks(await runHostCommand('ip', ['-4', '-json', 'route', 'show', 'table', 'all']), ours);
}

/** Lists the CIDR blocks that this host already routes, which a VPC therefore cannot use. */
export async function listHostBlocks(): Promise<readonly string[]> {
  // The argument is the route metric of a cloud whose routes are skipped. No cloud has -1, so all routes are included.
  return (await readUsedBlocks(-1)).map(({ block }) => blockText(block));
}
