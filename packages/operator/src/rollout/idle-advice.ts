import type { Progress } from '@moult/rolling-upgrade/internal';
import type { Outcome } from '../messages/outcome.js';
import type { RepairAdvice } from './managed-cluster.js';
import {
  findUndecidedNodes,
  keepsVersion,
  recoveryCommand,
  type RecoveryContext,
} from './recovery-command.js';
import { isOngoing, type Situation } from './situation.js';

type Aborted = Extract<Situation, { readonly kind: 'aborted-incomplete' }>;
type LastRun = Pick<Progress, 'plan' | 'subjects'>;

/** Returns the nodes' problems and the next repair. Empty during an unfinished run, whose own status has the next command. Pure. */
export function adviseRepair(
  situation: Situation,
  context: RecoveryContext,
  repair: RepairAdvice | undefined,
  last: LastRun,
): Outcome {
  if (isOngoing(situation)) return { lines: [] };
  const lines = repair?.problems ?? [];
  if (situation.kind === 'no-machines') return { lines, next: context.hints.by(context.release, 'create') };
  if (repair?.trial !== undefined && wasTried(last, repair.trial))
    return adviseAfterTrial(context, repair.trial, repair);
  if (situation.kind === 'aborted-incomplete' && !precedesRecovery(situation, repair)) {
    const left = situation.left.filter((node) => repair?.out.includes(node) ?? true);
    const abort = adviseAfterAbort({ ...situation, left }, context, findUndecidedNodes(last, repair));
    if (left.length > 0) return { ...abort, lines: [...lines, ...abort.lines] };
  }
  return { lines, next: repair?.next };
}

/** Whether the last run has given a failing member a new machine, on which it has never become healthy. */
function wasTried({ plan, subjects }: LastRun, node: string): boolean {
  const isRepair = plan?.intent === 'heal' && plan.strategy !== 'restart';
  const move = isRepair ? plan.moves.find((one) => one.node === node) : undefined;
  const wasFailing = move?.from != null && ['absent', 'unhealthy'].includes(move.place);
  const subject = subjects[node];
  return wasFailing && subject?.stage === 'out' && subject.steps['start-service'] !== undefined;
}

function adviseAfterTrial({ hints }: RecoveryContext, node: string, { afterTrial }: RepairAdvice): Outcome {
  if (afterTrial !== undefined) return { lines: afterTrial.problems, next: afterTrial.next };
  const rebuild = hints.other('replace', `${node} --rebuild`);
  return {
    lines: [
      `${node} fails on a new machine too, so the cause is in its data or its image. Decide from its log whether to discard its data, and copy it from the other members: ${rebuild.text}`,
    ],
    next: hints.other('logs', `${node} --since 15m`),
  };
}

/**
 * Whether the nodes' own repair comes before the recovery of an aborted run. A rollback may cure the node that an upgrade has left on a new
 * image, but no other one.
 */
function precedesRecovery({ record, left }: Aborted, repair: RepairAdvice | undefined): boolean {
  if (repair?.comesFirst === true) return true;
  if (repair?.cure === undefined) return false;
  const hasOtherFailure = repair.failed?.some((node) => !left.includes(node)) === true;
  if (record.intent === 'upgrade' && !keepsVersion(record)) return hasOtherFailure;
  return hasOtherFailure || repair.cure === 'inspect' || repair.trial !== undefined;
}

/** The recovery of the nodes that an aborted run has left out. `undecided` are the unreachable nodes that it would replace. Pure. */
export function adviseAfterAbort(
  { left, record }: Aborted,
  context: RecoveryContext,
  undecided: readonly string[],
): Outcome {
  const [out, next] = [`still out: ${left.join(', ')}`, recoveryCommand(record, context, left)];
  if (undecided.length === 0) return { lines: [out], next };
  return {
    lines: [
      out,
      `Decide whether to replace ${undecided.join(', ')}, which may still serve clients. Only then run: ${next.text}`,
    ],
  };
}
