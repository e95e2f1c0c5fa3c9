import { diagnose } from '@moult/rolling-upgrade';
import { listProblems, type Observation, type Progress } from '@moult/rolling-upgrade/internal';
import type { CommandHints } from '../messages/command-hints.js';
import type { Differences, NodeAdvice, RepairAdvice } from '../rollout/managed-cluster.js';

/** The advice of `status` on the members of an adopted cluster. Pure. */
export function adviseOnAdopted(
  hints: CommandHints,
  progress: Progress,
  seen: Observation,
): Partial<NodeAdvice> {
  const repair = findRepair(hints, progress, seen);
  const differences = findDifferences(hints, progress);
  return { ...(repair && { repair }), ...(differences && { differences }) };
}

/** The nodes that an aborted run has left out have that run's own recovery. The machine of any other is the operator's to repair. */
function findRepair(
  hints: CommandHints,
  { plan, phase }: Progress,
  seen: Observation,
): RepairAdvice | undefined {
  if (plan !== null && phase.kind === 'finished' && phase.left.length > 0) {
    const { out, unreachable } = diagnose(plan, seen);
    return unreachable && { out: [...new Set([...phase.left, ...out])], unreachable, problems: [] };
  }
  const out = seen.service.members.flatMap((member) => (listProblems(member).length > 0 ? member.node : []));
  // A halted run may be resumed once its members are healthy again.
  if (out[0] === undefined) return phase.kind === 'halted' ? { out, problems: [] } : undefined;
  return {
    out,
    problems: [
      `Decide how to repair ${out.join(', ')}, because Moult replaces no instance of an adopted cluster.`,
    ],
    next: hints.other('logs', `${out[0]} --since 15m`),
  };
}

/** The journal shows which nodes have the new root volume, because two images may have the same service version. */
function findDifferences(hints: CommandHints, { plan, phase, subjects }: Progress): Differences | undefined {
  if (plan === null || phase.kind !== 'finished' || phase.outcome !== 'aborted') return undefined;
  const remaining = plan.moves
    .map(({ node }) => node)
    .filter((node) => subjects[node]?.stage !== 'proven' || subjects[node].root?.course === 'back');
  if (remaining.length === 0 || remaining.length === plan.nodes.length) return undefined;
  return {
    problems: [`The nodes differ: the aborted run has not changed ${remaining.join(', ')}.`],
    next:
      plan.intent === 'rollback'
        ? hints.other('rollback')
        : hints.other('upgrade', `--image ${plan.image.id}`),
  };
}
