import type { RestoreEntry, RunRecord } from '@moult/aws/internal';
import { describeIntent } from '@moult/report/internal';
import { CommandFailed, type Reason } from '@moult/service';
import type { CommandHints } from '../messages/command-hints.js';
import { describeUnfinished } from './finalization-record.js';
import { chooseStep, formatStep } from './next-step.js';
import {
  type Operation,
  type OperationOf,
  type OperationRequest,
  runOf,
  applyByKind,
  type ByKind,
  type UnfinishedRun,
} from './operation.js';

/** The name of a run's operation, such as `upgrade`. */
function nameRun({ intent, purpose }: Pick<RunRecord, 'intent' | 'purpose'>): string {
  return purpose === 'rotation' || purpose === 'restart' ? purpose : describeIntent(intent);
}

/** A run's operation with its target, such as `upgrade to infra-v2`. A restart has none. */
export function nameRunAndTarget(record: RunRecord): string {
  return record.purpose === 'restart' ? nameRun(record) : `${nameRun(record)} to ${record.release}`;
}

/** A run as the subject of a sentence. */
export function describeRun(record: RunRecord): string {
  return `${nameRunAndTarget(record)}, begun ${record.since},`;
}

const descriptions: ByKind<string> = {
  creation: describePlainRun,
  repair: describePlainRun,
  upgrade: describePlainRun,
  rollback: describePlainRun,
  restart: describePlainRun,
  resize: describeResize,
  rotation: ({ says }) => `The rotation of certificates and keys is not finished: ${says}.`,
  restore: ({ entry }) => describeRestore(entry),
  finalization: ({ entry }) =>
    `The ${describeUnfinished(entry)}. The cluster must stay on ${entry.serviceVersion} until it is finished.`,
  passwords: () =>
    'Finish the rotation of passwords first. If a broken member prevents that, stop its instance.',
  'expired-certificates': () => 'Not every member has loaded the certificates that replace the expired ones.',
  settings: describeSettings,
  'resize-cleanup': () => 'An aborted resize has skipped its cleanup, which the next apply runs.',
};

/** Describes an unfinished operation in whole sentences. Pure. */
export function describeOperation(operation: Operation): string {
  return applyByKind(descriptions, operation);
}

function describePlainRun({ run: { record, phase, hasRunner } }: { readonly run: UnfinishedRun }): string {
  if (phase === 'paused' || phase === 'halted') return `${describeRun(record)} is ${phase}.`;
  if (!hasRunner) return `${describeRun(record)} is unfinished, and no process is executing it.`;
  return `${describeRun(record)} is ${phase === 'aborting' ? 'being aborted' : 'under way'}.`;
}

function describeResize({ sizes }: OperationOf<'resize'>): string {
  const subject =
    sizes === null ? 'A resize' : `The resize from ${String(sizes.from)} to ${String(sizes.to)} nodes`;
  return `${subject} is unfinished. Finish it with apply and the same definition, or end it with abort.`;
}

function describeRestore({ backup, recovery, stage, at, by }: RestoreEntry): string {
  const subject = recovery === undefined ? `restore of backup ${backup.id}` : 'recovery from a survivor';
  if (stage !== 'abandoned')
    return `The ${subject} is unfinished: ${by} began its stage "${stage}" at ${at}. Finish it, or abandon it with restore --abandon.`;
  const kept =
    recovery?.source === undefined
      ? ''
      : ` The survivor's data is in ${recovery.source.snapshot}, which restore --from-survivor loads.`;
  return `The ${subject} was abandoned while it loaded, so the members hold different data.${kept} Decide which source to restore.`;
}

function describeSettings({ change }: OperationOf<'settings'>): string {
  const { begun, phase, because, restarted, isStored } = change;
  const state = {
    running: 'unfinished',
    paused: `paused: ${because}`,
    halted: `halted: ${because.replace(/\.$/, '')}. Correct clusterSettings and apply them, or abort the change`,
    aborting: `being aborted: ${because}`,
  }[phase];
  const progress = isStored
    ? `Restarted: ${[...new Set(restarted)].join(', ') || 'no member'}.`
    : 'Nothing is stored yet.';
  return `The change of cluster settings, begun ${begun.at} by ${begun.by}, is ${state}. ${progress}`;
}

const reasons: Readonly<Record<Operation['kind'], Reason>> = {
  creation: 'under-way',
  repair: 'under-way',
  upgrade: 'under-way',
  rollback: 'under-way',
  restart: 'under-way',
  resize: 'resize-unfinished',
  rotation: 'renewal-under-way',
  restore: 'restore-unfinished',
  finalization: 'finalization-unfinished',
  passwords: 'renewal-under-way',
  'expired-certificates': 'certificates-expired',
  settings: 'under-way',
  'resize-cleanup': 'resize-unfinished',
};

/** The refusal of a command because of an unfinished operation. `all` are all unfinished operations. Pure. */
export function createRefusal(
  operation: Operation,
  { request, hints }: { readonly request: OperationRequest; readonly hints: CommandHints },
  all: readonly Operation[] = [operation],
): CommandFailed {
  const reason = reasons[operation.kind];
  // Scripts rely on `under-way` for the run of a rotation, and for a resize during any rotation.
  const isUnderWay =
    reason === 'renewal-under-way' && (runOf(operation) !== null || request.command === 'resize');
  const next = formatStep(chooseStep(operation, request, all), hints);
  const because = [describeOperation(operation), ...explainRefusal(operation, request)].join(' ');
  return CommandFailed.of(isUnderWay ? ['under-way', reason] : reason, 4, because, next);
}

function explainRefusal(
  operation: Operation,
  { command, hasOtherDefinition }: OperationRequest,
): readonly string[] {
  if (operation.kind === 'settings' && operation.change.phase !== 'aborting')
    return ['Finish the change with resume, or end it with abort.'];
  const run = runOf(operation);
  if (run === null || operation.kind === 'resize') return [];
  if (hasOtherDefinition === true)
    return [
      'The definition differs from the one that this run applies. Resume the run, which keeps its own definition, or abort it, before you change the cluster again.',
    ];
  if (command === 'rollback' && operation.kind === 'rotation')
    return ['A rollback would undo the previous upgrade instead.'];
  if (command === 'backup' && run.isConverting) return ['It is converting the data.'];
  if (run.phase === 'aborting') return [];
  return [run.hasRunner ? 'Wait for it, or end it with abort.' : 'Resume it, or abort it first.'];
}
