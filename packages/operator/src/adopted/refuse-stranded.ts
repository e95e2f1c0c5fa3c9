import type { ObservationPorts, Progress } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { type CommandHints, reasonPlaceholder } from '../messages/command-hints.js';
import { isGone } from './adopted-advice.js';

/**
 * Refuses to abort a halted run while a member is stopped and its old root volume, which a rollback needs, has no snapshot yet.
 * @throws {CommandFailed} (4) that names such nodes, and how they come back.
 */
export async function refuseStranded(
  observation: Pick<ObservationPorts, 'driver' | 'eyes'>,
  progress: Progress,
  hints: CommandHints,
): Promise<void> {
  // Only a halted run is checked, because a running or paused run finishes the current node before it aborts.
  // A restart has changed no root volume, and the next one starts the member.
  const isAtRisk = progress.phase.kind === 'halted' && progress.plan?.strategy !== 'restart';
  const names = isAtRisk ? strandedNodes(progress) : [];
  if (names.length === 0) return;
  // Queries the members, because an operator may have restarted a stopped one by hand.
  const [{ members }, { instances }] = await Promise.all([
    observation.driver.look(names),
    observation.eyes.cloud(progress.plan?.cluster ?? '', [], names),
  ]);
  // No resume brings an instance back that is gone, so only an abort can end its run.
  const stopped = members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' || isGone(instances, node) ? [] : [node],
  );
  if (stopped.length === 0) return;
  throw CommandFailed.of(
    'member-stopped',
    4,
    `The member of ${stopped.join(', ')} is stopped, and its root volume is not replaced yet: until then, there is no snapshot to roll back to. Resume the upgrade, or mount its data and start it by hand first.`,
    hints.other('resume', reasonPlaceholder),
  );
}

/** Nodes that were healthy, whose member was told to stop, and whose old root volume has no snapshot yet. Pure. */
export function strandedNodes({ subjects, plan }: Pick<Progress, 'plan' | 'subjects'>): readonly string[] {
  const wasUnhealthy = (name: string): boolean =>
    plan?.moves.find(({ node }) => node === name)?.place === 'unhealthy';
  return Object.entries(subjects).flatMap(([name, { stage, steps, root }]) => {
    const isAsked = !['started', undefined].includes(steps['take-down']?.kind);
    return stage === 'out' && isAsked && !wasUnhealthy(name) && (root?.snapshot ?? null) === null
      ? [name]
      : [];
  });
}
