import type { ClusterDescription } from '@moult/cluster-stack';
import { defaultSettings, diagnose, type Observation } from '@moult/rolling-upgrade';
import type { CommandHints } from '../../render/command-hints.js';
import { repairCommand } from '../../render/repair-command.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { nodesOf } from '../engine/release-of.js';

/** Names the broken nodes of a stack, and the command for the next repair. Pure. */
export function repairAdvice(
  { typed }: { readonly typed: CommandHints },
  stack: Pick<ClusterDescription, 'nodes' | 'region'>,
  seen: Observation,
): RepairAdvice {
  const { out, lost, problems, next } = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
  if (next === null) return { out, problems };
  const comesFirst = lost.length > 0 || out.length > stack.nodes.length / 2;
  return { out, problems, next: repairCommand(next, typed, stack.region), comesFirst };
}
