import type { ClusterDescription } from '@moult/cluster-stack';
import { defaultSettings, diagnose, type Observation } from '@moult/rolling-upgrade';
import type { CommandHints } from '../../render/command-hints.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { nodesOf } from '../engine/release-of.js';

const restoreAdvice =
  'Copy the remaining data if it is newer than your last backup. Then destroy the cluster with its data, and restore the backup.';

/** Names the broken nodes of a stack, and the command for the next repair. Pure. */
export function repairAdvice(
  { typed }: { readonly typed: CommandHints },
  stack: Pick<ClusterDescription, 'nodes' | 'region'>,
  seen: Observation,
): RepairAdvice {
  const { out, lost, problems, next } = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
  if (next === null) return { out, problems };
  const comesFirst = lost.length > 0 || out.length > stack.nodes.length / 2;
  // No single command helps, and the first one would delete the data that is left.
  if (next.kind === 'restore') return { out, problems: [...problems, restoreAdvice], comesFirst };
  const command =
    next.kind === 'replace'
      ? typed.other('replace', next.nodes.join(' '))
      : `aws ec2 stop-instances --region ${stack.region} --instance-ids ${next.instances.join(' ')}`;
  return { out, problems, next: command, comesFirst };
}
