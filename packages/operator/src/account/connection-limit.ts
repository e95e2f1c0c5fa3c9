import { endpointConnections, readVia } from '@moult/aws/internal';
import type { Move, Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';

const otherRoutes = 'via to a bastion, or connect through a VPN';

/**
 * Refuses a cluster that has too many nodes for its route. A command connects to every node. `spare` is the room for a new instance or
 * root volume; pass 0 where the command may be a repair.
 * @throws {CommandFailed} (4)
 */
export function requireEnoughConnections(via: string | undefined, nodes: number, spare: 0 | 1 = 1): void {
  requireConnections(via, { nodes, needed: nodes + spare }, `Set ${otherRoutes}.`);
}

/**
 * Refuses a plan whose run needs more connections than its route has.
 * @throws {CommandFailed} (4)
 */
export function requireConnectionsForPlan(via: string | undefined, plan: Plan): void {
  requireConnections(
    via,
    { nodes: plan.nodes.length, needed: countPeakConnections(plan) },
    `Change the engine settings (launchAhead: 'none', a lower maxUnavailable), use the strategy replace, set ${otherRoutes}.`,
  );
}

/**
 * The most SSH connections that a run needs at once. Under `swap`, an old instance keeps running, and keeps its connection, until its
 * wave has baked. The next wave's instances are launched meanwhile. Pure.
 *
 * A repair or a rollback is counted without them, because they can connect later, and without unhealthy nodes, whose old instances may
 * have no connection. If that is too few, the run halts before it takes a node down.
 */
export function countPeakConnections(plan: Plan): number {
  const { intent, moves, nodes, settings } = plan;
  if (plan.strategy !== 'swap' || plan.resize !== undefined || plan.forms === 'yes') return nodes.length;
  const healthy = moves.filter(({ place }) => place !== 'absent' && place !== 'unhealthy');
  const isRepair = intent === 'heal' || intent === 'rollback' || healthy.length === 0;
  const sizes = listWaveSizes(isRepair ? healthy : moves.filter(({ from }) => from !== null));
  const isAhead = !isRepair && settings.launchAhead === 'next';
  return nodes.length + Math.max(0, ...sizes.map((size, at) => size + (isAhead ? (sizes[at + 1] ?? 0) : 0)));
}

function listWaveSizes(moves: readonly Move[]): readonly number[] {
  const sizes = new Map<number | string, number>();
  for (const { node, wave } of moves) sizes.set(wave ?? node, (sizes.get(wave ?? node) ?? 0) + 1);
  return [...sizes.values()];
}

function requireConnections(
  via: string | undefined,
  { nodes, needed }: { readonly nodes: number; readonly needed: number },
  advice: string,
): void {
  if (via === undefined || readVia(via)?.kind !== 'endpoint' || needed <= endpointConnections) return;
  throw CommandFailed.of(
    'setting-refused',
    4,
    `An EC2 Instance Connect Endpoint allows ${String(endpointConnections)} connections, and ${String(nodes)} nodes need ${String(needed)}. ${advice}`,
  );
}
