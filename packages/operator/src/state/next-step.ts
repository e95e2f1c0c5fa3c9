import type { NextStep } from '@moult/service/internal';
import { type CommandHints, reasonPlaceholder } from '../messages/command-hints.js';
import { findBlocker } from './admit.js';
import {
  type Operation,
  type OperationCommand,
  type OperationRequest,
  runOf,
  type UnfinishedRun,
  applyByKind,
  type ByKind,
} from './operation.js';

/** A command that finishes or ends an operation. */
export interface Step {
  /** The command's row in the admission table. */
  readonly command: OperationCommand;
  /** The command's name on the command line. */
  readonly name: string;
  readonly args?: string;
  /** The release whose command it is. Default: that of the current command. */
  readonly release?: string;
}

/** Spells a step for the cluster's command line. Pure. */
export function formatStep({ name, args, release }: Step, hints: CommandHints): NextStep {
  return release === undefined ? hints.other(name, args) : hints.by(release, name, args);
}

/**
 * The step that brings an operation closer to its end, for a command that it has refused or for `status`. It is one that the table admits:
 * if another operation refuses all of this one's steps, it is a step of that other operation. Pure.
 */
export function chooseStep(operation: Operation, request: OperationRequest, all: readonly Operation[]): Step {
  const { previous, release } = request;
  const findRefusal = (step: Step): Operation | undefined =>
    findBlocker({ command: step.command, release: step.release ?? release, previous }, all);
  const own = listSteps(operation, request);
  const others = own.flatMap((step) => findRefusal(step) ?? []).flatMap((other) => listSteps(other, request));
  return [...own, ...others].find((step) => findRefusal(step) === undefined) ?? showStatus;
}

const showStatus: Step = { command: 'read', name: 'status' };
const abort: Step = { command: 'abort', name: 'abort', args: reasonPlaceholder };
const abandonRun: Step = { ...abort, command: 'abandon-run' };

/** The steps of an operation, the best one first. */
function listSteps(operation: Operation, request: OperationRequest): readonly Step[] {
  if (operation.kind === 'resize')
    return request.command === 'read'
      ? [applyByKind(finishingSteps, operation), abandonRun]
      : [abort, abandonRun];
  const run = runOf(operation);
  return run === null ? [applyByKind(finishingSteps, operation)] : listRunSteps(run, operation, request);
}

/** The command that continues each operation to its end. */
const finishingSteps: ByKind<Step> = {
  creation: ({ run }) => ({ command: 'create', name: 'create', release: run.record.release }),
  repair: ({ run }) => ({ command: 'create', name: 'create', release: run.record.release }),
  upgrade: ({ run }) => ({ command: 'upgrade', name: 'upgrade', release: run.record.release }),
  rollback: () => ({ command: 'rollback', name: 'rollback' }),
  restart: ({ run }) => ({
    command: 'resume',
    name: 'resume',
    args: reasonPlaceholder,
    release: run.record.release,
  }),
  resize: () => ({ command: 'resize', name: 'apply' }),
  rotation: ({ option }) => ({ command: 'rotate', name: 'renew-certificates', args: option }),
  // Only the operator can choose the source that replaces an abandoned one.
  restore: ({ entry }) =>
    entry.stage === 'abandoned'
      ? { command: 'restore', name: 'backup', args: 'list' }
      : { command: 'restore', name: 'restore' },
  finalization: () => ({ command: 'finalize', name: 'finalize' }),
  passwords: () => ({ command: 'rotate-passwords', name: 'renew-certificates', args: '--passwords' }),
  'expired-certificates': () => ({ command: 'replace-expired', name: 'renew-certificates' }),
  settings: ({ change }) => ({
    command: 'settings',
    // Resuming a halted change would stop a member for the same values again.
    name: change.phase === 'aborting' || change.phase === 'halted' ? 'abort' : 'resume',
    args: reasonPlaceholder,
  }),
  // `apply` would also roll out every edit, such as an upgrade that was rolled back.
  'resize-cleanup': () => ({ command: 'plan', name: 'plan' }),
};

/** The commands that are needed when a run cannot continue, so that a stopped one is ended for them. */
const remedies: readonly OperationCommand[] = ['create', 'replace', 'restart', 'restore'];

function listRunSteps(
  { record: { release }, phase, hasRunner }: UnfinishedRun,
  operation: Operation,
  { command, previous, hasOtherDefinition }: OperationRequest,
): readonly Step[] {
  const resume: Step = { command: 'resume', name: 'resume', args: reasonPlaceholder, release };
  const ends = [
    { ...abort, release },
    { ...abandonRun, release },
  ];
  // The edited definition would refuse `apply` again.
  if (hasOtherDefinition === true) return [showStatus];
  if (command === 'abort' || (remedies.includes(command) && (phase === 'paused' || phase === 'halted')))
    return ends;
  if (command === 'rollback' && hasRunner)
    return [{ command: 'pause', name: 'pause', args: reasonPlaceholder }];
  // A rollback targets the previous release, but is a command of the newer one.
  const isForeign = operation.kind === 'rollback' && previous !== release;
  return [
    command === 'resume' || isForeign ? resume : applyByKind(finishingSteps, operation),
    resume,
    ...ends,
  ];
}
