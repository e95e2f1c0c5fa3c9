import type { Halt, Plan, Progress } from '@moult/rolling-upgrade/internal';
import type { Outcome } from '../messages/outcome.js';
import { type CommandHints, reasonPlaceholder } from '../messages/command-hints.js';
import type { RepairAdvice } from './managed-cluster.js';

/**
 * Corrects the commands of a halted or paused run for what is wrong with the members now. The result has only
 * the additional lines. Null if the run's own commands apply, as when waiting can help. Pure.
 */
export function adviseStoppedRun(
  hints: CommandHints,
  { plan, phase }: Pick<Progress, 'phase' | 'plan'>,
  repair: RepairAdvice | undefined,
): Outcome | null {
  if (repair?.cure === undefined || repair.cure === 'wait') return null;
  if (plan === null || (phase.kind !== 'halted' && phase.kind !== 'paused')) return null;
  return chooseCommands(hints, plan, phase.kind === 'halted' ? phase.halt : null, repair);
}

function chooseCommands(
  hints: CommandHints,
  plan: Plan,
  halt: Halt | null,
  repair: RepairAdvice,
): Outcome | null {
  const { cure, problems, next } = repair;
  const [resume, abort] = [hints.other('resume', reasonPlaceholder), hints.other('abort', reasonPlaceholder)];
  const commands = halt?.next.map(({ command }) => command) ?? ['resume', 'abort'];
  // If the engine suspects the new image, or a terminated instance, only a known cure takes precedence.
  if (cure !== 'in-place' && commands[0] !== 'resume') return null;
  if (cure === 'in-place' || cure === 'inspect') {
    const also = commands.map((one) => hints.other(one, one === 'rollback' ? '' : reasonPlaceholder));
    return { lines: [...problems, 'Resuming helps only once this is fixed.'], next, also };
  }
  if (next === undefined || isRunsOwnWork(plan, halt, repair)) return null;
  const order = `Resuming alone does not help, and this repair needs the run to end. After the abort, run: ${next.text}`;
  return { lines: [...problems, order], next: abort, also: [resume] };
}

/** Safety rule: no abort is advised for members that are down or empty because the run has not finished with them. */
function isRunsOwnWork(plan: Plan, halt: Halt | null, { cure, out }: RepairAdvice): boolean {
  if (plan.intent === 'create' || plan.conversion !== undefined) return true;
  const moves = plan.moves.filter(({ node }) => out.includes(node));
  if (plan.resize !== undefined) return moves.length > 0;
  if (cure === 'new-data') return moves.some(({ rebuild }) => rebuild === true);
  const isReplacing = ({ node, place }: Plan['moves'][number]): boolean =>
    node === halt?.subject || place === 'unhealthy' || place === 'absent';
  return plan.excused !== undefined || moves.some(isReplacing);
}
