import type { RestoreEntry, SurvivorRecovery, SurvivorSource } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { classifyLoss } from '../provisioned/rollout/lost-replicas.js';
import { diagnoseStack } from '../provisioned/rollout/repair-advice.js';
import type { RestoreNodes } from './restore-nodes.js';
import { hasStarted } from './restore-run.js';
import { stopAndSnapshot } from './restore-stages.js';
import { completeOrHalt } from './survivor-choice.js';
import type { AccountSession } from '../provisioned/session/cluster-session.js';

/**
 * Plans the recovery of a partitioned service, in which every survivor keeps its data. Safety rule: it needs a surviving replica of each
 * part, and is refused for a single node, whose rebuild needs no downtime. Pure.
 */
export function planReplicaRecovery(
  { hints, release: { service } }: AccountSession,
  { stack, seen }: { readonly stack: ClusterDescription; readonly seen: Observation },
  entry: RestoreEntry | null,
  node: string | undefined,
): SurvivorRecovery {
  if (node !== undefined)
    throw CommandFailed.ofInput(`${service.name} is recovered from all survivors, so name no node.`);
  const names = stack.nodes.map(({ name }) => name);
  const earlier = entry?.recovery ?? { survivors: names };
  if (hasStarted(entry)) return earlier;
  const { lost } = diagnoseStack(service, stack, seen);
  const survivors = earlier.survivors.filter((name) => !lost.includes(name));
  // The source's own snapshot takes the place of its volume.
  const gone = names.filter((name) => !survivors.includes(name) && name !== earlier.source?.node);
  const isPossible = classifyLoss(service, stack, gone) !== 'all';
  if (isPossible && gone.length > 1) return { ...earlier, survivors };
  if (isPossible) throw createNeedlessRefusal(seen, hints);
  const abandon = entry === null ? '' : `${hints.other('restore', '--abandon').text}, then `;
  throw CommandFailed.of('recovery-refused', 4, [
    'A part of the data has lost all its replicas.',
    `Decide whether to replace all data with a backup: ${abandon}${hints.other('restore', 'ID').text}`,
  ]);
}

/** Safety rule: a member with damaged data shows nothing while systemd starts it again, so no advice to delete volumes rests on that. */
function createNeedlessRefusal({ service }: Observation, hints: AccountSession['hints']): CommandFailed {
  const starting = service.members.flatMap(({ node, answer }) =>
    answer.kind === 'silent' && answer.problems?.some(({ kind }) => kind === 'catching-up') ? node : [],
  );
  if (starting.length > 0) {
    const because = `Moult cannot tell yet whether the data is damaged on members that are still starting: ${starting.join(', ')}.`;
    return CommandFailed.of('recovery-refused', 4, because, hints.other('status'));
  }
  return CommandFailed.of('recovery-refused', 4, [
    'Most replicas may still have their data, so a repair would lose no write.',
    'Decide whether the data of several nodes is damaged. If so, snapshot and delete their volumes, and repeat this command.',
  ]);
}

/** Stops every member, completes a snapshot of every volume, and returns a survivor's, from which the other nodes take the schema. */
export async function snapshotReplicas(
  nodes: RestoreNodes,
  survivors: readonly string[],
): Promise<SurvivorSource> {
  const sources: SurvivorSource[] = [];
  for (const snapshot of await stopAndSnapshot(nodes)) {
    const { node, sizeGiB, at } = await completeOrHalt(nodes, snapshot);
    if (survivors.includes(node)) sources.push({ node, snapshot, sizeGiB, at: at.toISOString() });
  }
  if (sources[0] === undefined) throw new Error('there is no snapshot of a survivor');
  return sources[0];
}
