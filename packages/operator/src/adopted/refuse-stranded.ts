import type { Progress } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { reasonPlaceholder } from '../render/command-hints.js';
import type { RunSeen } from '../rollout/current-run.js';
import type { AdoptedSession } from './adopted-run.js';

/**
 * An abort after a halt leaves a member stopped that was taken down, and a way back needs the snapshot of its old root volume, which is still in place.
 * @throws {CommandFailed} (4) that names such nodes, and how they come back.
 */
export async function refuseStranded(
  { account: { typed }, opened }: AdoptedSession,
  { progress }: RunSeen,
): Promise<void> {
  // One that runs, or is paused, brings the node in hand to its end first.
  const names = progress.phase.kind === 'halted' ? strandedNodes(progress) : [];
  if (names.length === 0) return;
  // Somebody may have started it by hand.
  const { members } = await opened.look.driver.look(names);
  const stopped = members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' && answer.healthy ? [] : [node],
  );
  if (stopped.length === 0) return;
  throw CommandFailed.of(
    'member-stopped',
    4,
    `The member of ${stopped.join(', ')} is stopped, and its root volume is not replaced yet: there is nothing to go back to before that is done. Resume the upgrade, or mount its data and start it by hand first.`,
    typed.other('resume', reasonPlaceholder),
  );
}

/** Nodes that were well, whose member was asked to stop, and whose old root volume has no snapshot yet. Pure. */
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
