import type { RunRecord } from '@moult/aws/internal';
import type { Diagnosis, Progress, Refusal, RunEnd } from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import type { CommandHints } from '../messages/command-hints.js';

/** The release of the current command, and how commands are printed. */
export interface RecoveryContext {
  readonly release: string;
  readonly hints: CommandHints;
  /** The command that completes an aborted rollback. Omit to suggest the release's `rollback` or `upgrade` command. */
  readonly finishRollback?: NextStep;
  /** Set if Moult cannot give a node of this cluster a new instance. */
  readonly isAdopted?: true;
}

/**
 * Whether a run replaces instances without changing their image, as a rotation does. Safety rule: no rollback is advised for it, because
 * that would undo the upgrade before it. Pure.
 */
export function keepsVersion({ intent, keepsImage }: Pick<RunRecord, 'intent' | 'keepsImage'>): boolean {
  return intent !== 'rollback' && keepsImage === true;
}

/** A run's end without the commands that do not suit that run. Pure. */
export function omitRollback<End extends RunEnd>(
  end: End,
  record: Pick<RunRecord, 'intent' | 'keepsImage' | 'purpose'>,
): End {
  if (end.kind !== 'halted' || !(keepsVersion(record) || record.purpose === 'rotation')) return end;
  return {
    ...end,
    halt: { ...end.halt, next: end.halt.next.filter(({ command }) => command !== 'rollback') },
  };
}

/**
 * The command that restores the nodes that an aborted run left out. Pure.
 *
 * An aborted creation is completed. An aborted upgrade is rolled back, because some services change their version only while every member
 * is healthy.
 */
export function recoveryCommand(
  record: Pick<RunRecord, 'from' | 'intent' | 'keepsImage' | 'purpose' | 'release'>,
  context: RecoveryContext,
  left: readonly string[] = [],
): NextStep {
  const { intent, release, from } = record;
  const { hints, finishRollback } = context;
  if (record.purpose === 'restart' && context.isAdopted === true)
    return hints.other('restart', left.join(' '));
  if (['create', 'heal', 'scale'].includes(intent) || keepsVersion(record))
    return hints.by(release, 'create');
  // A rollback to an earlier image of the same release records that image, so running `rollback` again continues it.
  if (intent !== 'rollback' || from !== undefined) return hints.by(release, 'rollback');
  if (finishRollback !== undefined) return finishRollback;
  // A rollback to the previous release is run as a command of the newer release that it rolls back from. The older one upgrades to itself.
  const upgrade = hints.by(release, 'upgrade');
  // Safety rule: `apply` would undo the rollback, because the definition still names the newer release.
  return context.release === release && upgrade.command !== 'apply' ? upgrade : hints.other('rollback');
}

/**
 * The unreachable nodes that keep {@link recoveryCommand} from being the next command. Safety rule: a node that may be serving is not
 * replaced on advice. A node that an upgrade stopped and that never came back is exempt, because a bad image looks like that. Pure.
 */
export function findUndecidedNodes(
  { plan, subjects }: Pick<Progress, 'plan' | 'subjects'>,
  { unreachable = [] }: Pick<Diagnosis, 'unreachable'> = {},
): readonly string[] {
  return unreachable.filter((node) => {
    const subject = subjects[node];
    const wasStopped = subject?.stage === 'out' && subject.steps['take-down']?.kind === 'passed';
    return !(wasStopped && plan?.intent === 'upgrade');
  });
}

/** Whether a run has ended with nodes out of service. Pure. */
export function hasLeftNodesOut({ phase }: Pick<Progress, 'phase'>): boolean {
  return phase.kind === 'finished' && phase.left.length > 0;
}

/**
 * After an abort, `status` advises a rollout. If an alarm or a setting blocks every rollout, advising a command would form a cycle. Null in
 * every other case. Pure.
 */
export function adviseIfBlocked(
  last: { readonly progress: Progress },
  refusals: readonly Refusal[],
): { readonly sentences: readonly string[]; readonly next: undefined } | null {
  const isBlocked = refusals.some((one) => one.kind === 'unsafe-setting' && one.setting.by !== 'image');
  if (!isBlocked || !hasLeftNodesOut(last.progress)) return null;
  return {
    sentences: ['This blocks both an upgrade and a rollback. Fix it, then repeat the command.'],
    next: undefined,
  };
}
