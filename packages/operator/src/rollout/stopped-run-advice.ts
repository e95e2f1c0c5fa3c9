import {
  type Halt,
  isDescriptionMistake,
  isMemberFailure,
  type Plan,
  type Progress,
  selectBlockingNodes,
} from '@moult/rolling-upgrade/internal';
import type { Outcome } from '../messages/outcome.js';
import { type CommandHints, reasonPlaceholder } from '../messages/command-hints.js';
import type { RepairAdvice } from './managed-cluster.js';

/** A run that no process is executing. */
interface StoppedRun {
  readonly plan: Plan;
  readonly progress: Progress;
  readonly halt: Halt | null;
  /** The run's own commands, the best one first. */
  readonly commands: readonly Halt['next'][number]['command'][];
}

/**
 * Corrects the commands of a halted, paused or killed run for the state of the members now. The result has only the additional lines. Null
 * if the run's own commands apply, as when waiting can help. Pure.
 */
export function adviseStoppedRun(
  hints: CommandHints,
  progress: Progress,
  repair: RepairAdvice | undefined,
): Outcome | null {
  const { plan, phase } = progress;
  if (repair === undefined || plan === null || ['aborting', 'finished'].includes(phase.kind)) return null;
  const halt = phase.kind === 'halted' ? phase.halt : null;
  const commands = halt?.next.map(({ command }) => command) ?? (['resume', 'abort'] as const);
  return chooseCommands(hints, { plan, progress, halt, commands }, repair);
}

function chooseCommands(hints: CommandHints, run: StoppedRun, repair: RepairAdvice): Outcome | null {
  const { plan, commands } = run;
  if (repair.cure === 'in-place') return adviseFixFirst(hints, run, repair);
  // The nodes that a resize is adding are not among those that are out.
  if (repair.out.length === 0 && plan.resize === undefined)
    return adviseWithHealthyMembers(hints, run, repair);
  // The engine suspects the new image.
  if (commands[0] === 'rollback' && repair.out.length === 1) return null;
  return adviseOnFailures(hints, run, repair) ?? askAboutUnreachable(hints, run, repair);
}

function formatCommands(
  hints: CommandHints,
  commands: StoppedRun['commands'],
): Pick<Outcome, 'also' | 'next'> {
  const [next, ...also] = commands.map((one) =>
    hints.other(one, one === 'rollback' ? '' : reasonPlaceholder),
  );
  return { next, also };
}

function listCommands(hints: CommandHints, { commands }: StoppedRun): NonNullable<Outcome['also']> {
  const { next, also = [] } = formatCommands(hints, commands);
  return next === undefined ? also : [next, ...also];
}

function adviseFixFirst(hints: CommandHints, run: StoppedRun, { problems, next }: RepairAdvice): Outcome {
  return {
    lines: [...problems, 'Resuming helps only once this is fixed.'],
    next,
    also: listCommands(hints, run),
  };
}

/** The member at which the run has halted may have been repaired by hand. A new instance that holds no data is simply discarded. */
function adviseWithHealthyMembers(
  hints: CommandHints,
  { progress, halt, commands }: StoppedRun,
  { silentInstances = [] }: RepairAdvice,
): Outcome | null {
  // Members can be healthy although a check or a call of their description is wrong.
  if (halt === null || isDescriptionMistake(halt)) return null;
  const isUnused = progress.subjects[halt.subject]?.stage === 'before';
  if (isUnused && halt.step === 'test-replacement' && silentInstances.length > 0)
    return { lines: [], ...formatCommands(hints, ['abort', 'resume']) };
  const isCured = isMemberFailure(halt) && !halt.evidence.some(({ on }) => on === 'replacement-lives');
  if (!isCured || commands[0] === 'resume') return null;
  return {
    lines: ['The failure at which the run has halted is over.'],
    ...formatCommands(hints, ['resume', 'abort']),
  };
}

/** Safety rule: no abort is advised for members that are down or empty because the run has not finished with them. */
function adviseOnFailures(hints: CommandHints, run: StoppedRun, repair: RepairAdvice): Outcome | null {
  const { failed = [], stoppedInstances = [], problems, cure, next } = repair;
  const blocking = selectBlockingNodes(run, failed, stoppedInstances);
  if (cure === 'inspect' && (blocking.length > 0 || run.commands[0] === 'resume'))
    return adviseFixFirst(hints, run, repair);
  if (blocking.length === 0) return null;
  const then = next === undefined ? '' : ` After the abort, run: ${next.text}`;
  return {
    lines: [...problems, `Resuming alone does not help, and this repair needs the run to end.${then}`],
    ...formatCommands(hints, ['abort', 'resume']),
  };
}

/** Safety rule: a timeout does not show that an instance has failed, so the operator decides. A killed run's instance may still be booting. */
function askAboutUnreachable(hints: CommandHints, run: StoppedRun, repair: RepairAdvice): Outcome | null {
  const { unreachable = [], silentInstances = [] } = repair;
  if (silentInstances.length === 0 || (run.halt === null && unreachable.length === 0)) return null;
  if (run.commands[0] === 'abort') return null;
  return {
    lines: [
      `Decide whether ${silentInstances.join(', ')} hang, from their EC2 status checks and your clients. Stop only those that do. Resuming helps only once they answer.`,
    ],
    next: hints.other('status'),
    also: listCommands(hints, run),
  };
}
