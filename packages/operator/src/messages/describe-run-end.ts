import {
  clockText,
  type Entry,
  type Halt,
  haltCause,
  nodeOfSubject,
  type PendingUndo,
  type RunEnd,
} from '@moult/rolling-upgrade/internal';
import { isMemberCause, omitRepeatedCauses, orderCauses } from './causes.js';
import { reasonPlaceholder, type CommandHints } from './command-hints.js';
import { renameRolesInMessage, type RoleNames } from './role-names.js';
import type { Reason } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { CommandStopped, type Outcome } from './outcome.js';

/** The name of the check that asks for approval, which also identifies its pauses. */
export const approvalName = 'approval';

interface EndContext {
  readonly entries?: readonly Entry[];
  readonly roles?: RoleNames;
}

/** The stop of a command whose run has not reached its goal. `recoveryHint` is the command that follows an abort. Pure. */
export function createRunStop(
  { hints, roleNames }: { readonly hints: CommandHints; readonly roleNames?: RoleNames },
  end: RunEnd,
  recoveryHint: NextStep,
): CommandStopped {
  const outcome = explainRunEnd(end, hints, recoveryHint, { roles: roleNames });
  return new CommandStopped(end.kind === 'interrupted' ? 'interrupted' : 'needs-operator', outcome);
}

/** Whether a run did all that was planned. */
export function isDone(end: RunEnd): boolean {
  return end.kind === 'finished' && end.outcome === 'done';
}

/** Describes how a run ended. `recoveryHint` is the command that follows an abort, and `entries` the run's journal. Pure. */
export function explainRunEnd(
  end: RunEnd,
  hints: CommandHints,
  recoveryHint: NextStep,
  { entries = [], roles }: EndContext = {},
): Outcome {
  const commands = suggestCommands(end, hints, recoveryHint);
  const [lines, reasons] = [describeInWords(end, roles), listReasons(end)];
  return end.kind === 'halted' && isResumedInVain(end.halt, entries)
    ? { lines: [...lines, decision], reasons, also: commands }
    : { lines, reasons, next: commands[0], also: commands.slice(1) };
}

/** Warns of the service's calls that a run has not undone, with the values from before them. Pure. */
export function undoLines(undos: readonly PendingUndo[] | undefined, remedy: string): readonly string[] {
  return (undos ?? []).map(
    ({ name, node, saved }) =>
      `warning: the call ${name}${node === undefined ? '' : ` for ${node}`} may still be in effect${saved === undefined ? '' : ` (previous value: ${saved})`}. ${remedy}.`,
  );
}

const decision =
  'The run has halted in this step before. Decide whether to resume: only if the step needs more time, or the cause is removed. A node can be replaced only after the run has ended.';

/** Whether advising `resume` would form a cycle, because the previous halt was in the same step. */
function isResumedInVain({ subject, step, next }: Halt, entries: readonly Entry[]): boolean {
  const previous = entries.flatMap(({ fact }) => (fact.kind === 'halted' ? [fact.halt] : [])).at(-2);
  return next[0]?.command === 'resume' && previous?.subject === subject && previous.step === step;
}

function listReasons(end: RunEnd): readonly Reason[] {
  if (end.kind === 'halted') return [end.kind, haltCause(end.halt)];
  if (end.kind === 'interrupted')
    return [end.kind, end.at === 'safe-point' ? 'stopped-at-safe-point' : 'stopped-at-once'];
  if (end.kind === 'paused' && end.check !== undefined)
    return [end.kind, end.check.name === approvalName ? 'approval-required' : 'paused-by-check'];
  if (end.kind !== 'finished') return [end.kind];
  if (end.outcome === 'done') return [];
  return end.left.length === 0 ? ['aborted'] : ['aborted', 'aborted-incomplete'];
}

/** The commands that can follow a run, the best one first. */
function suggestCommands(end: RunEnd, hints: CommandHints, recoveryHint: NextStep): readonly NextStep[] {
  switch (end.kind) {
    case 'finished':
      if (end.outcome === 'done') return [];
      return [recoveryHint];
    case 'halted':
      return end.halt.next.map(({ command }) =>
        hints.other(command, command === 'rollback' ? '' : reasonPlaceholder),
      );
    case 'paused':
      return [hints.other('resume', reasonPlaceholder)];
    case 'interrupted':
    case 'blind':
      return [hints.again];
    case 'busy':
    case 'overtaken':
    case 'other-plan':
      return [hints.other('status')];
  }
}

const toResume = 'to resume, run the same command again';

function describeInWords(end: RunEnd, roles: RoleNames): readonly string[] {
  switch (end.kind) {
    case 'finished':
      return end.outcome === 'done' ? ['done: nothing is left to do.'] : describeAbort(end.left);
    case 'halted':
      return describeHalt(end.halt, roles);
    case 'paused':
      return [`paused: ${end.because}`];
    case 'interrupted':
      return end.at === 'safe-point'
        ? ['stopped at a safe point: the run has left no node out.', toResume]
        : ['stopped immediately; the journal is complete.', toResume];
    case 'busy':
      return [`${end.by} holds the lease of this cluster, until ${clockText(end.until)} at least.`];
    case 'overtaken':
      return [`${describeTakeover(end.by)}; this command has changed nothing since.`];
    case 'other-plan':
      return [`another plan (${end.hash.slice(0, 12)}) is under way.`];
    case 'blind':
      return [`the cluster or its journal could not be reached for too long: ${end.because}`, toResume];
  }
}

/** Describes who took over the lease. Even if the lease is free now, another run may have started and finished in the meantime. */
function describeTakeover(by: string): string {
  return by === 'nobody' ? 'the lease has expired, and another run may have taken over' : `${by} took over`;
}

/** Describes an abort. `left` are the nodes whose replacement is unfinished, and `unhealthy` the nodes that are not healthy now. Pure. */
export function describeAbort(
  left: readonly string[],
  unhealthy: readonly string[] = left,
): readonly string[] {
  if (left.length === 0) return ['aborted: the run left no node out.'];
  const out = left.filter((node) => unhealthy.includes(node));
  if (out.length > 0) return [`aborted; still out: ${out.join(', ')}.`];
  return [`aborted before ${left.join(', ')} was verified.`, 'It is healthy now.'];
}

/** The steps that wait for members to become healthy. A member's problem need not be why any other step has timed out. */
const healthSteps: readonly Halt['step'][] = ['after-start', 'prove'];

/** Why a run halted, in one line. A member's problem precedes the deadline that it made the run miss. Pure. */
export function summariseHalt(halt: Halt, roles: RoleNames): string {
  const because = renameRolesInMessage(halt.because, roles);
  const failures = halt.evidence.filter(({ kind }) => kind === 'no');
  // The engine's sentence joins the problems of all failed members, which are often the same. The evidence has each of them.
  const [failure, ...others] = failures.every(isMemberCause) ? orderCauses(failures) : [];
  if (failure !== undefined)
    return `${failure.says}${others.length === 0 ? '' : ' (other members fail too)'}`;
  const [cause] = orderCauses(halt.evidence.filter(isMemberCause));
  const isTimeout = haltCause(halt) === 'deadline-exceeded' && healthSteps.includes(halt.step);
  return cause !== undefined && isTimeout ? `${cause.says} (${because})` : because;
}

function describeHalt(halt: Halt, roles: RoleNames): readonly string[] {
  const rename = (text: string): string => renameRolesInMessage(text, roles);
  const causes = [
    `halted at ${nodeOfSubject(halt.subject) ?? 'cluster'} ${halt.step}: ${summariseHalt(halt, roles)}`,
    ...orderCauses(halt.evidence).flatMap(({ on, says, evidence }) => [
      `  seen: ${on}: ${rename(says)}`,
      ...Object.entries(evidence).map(
        ([name, value]) => `        ${name} = ${Array.isArray(value) ? value.join(', ') : String(value)}`,
      ),
    ]),
  ];
  return [
    ...omitRepeatedCauses(causes),
    ...halt.safe.map((sentence) => `  safe: ${rename(sentence)}`),
    ...halt.next.map(({ command, when }) => `  ${command}: ${when}`),
  ];
}
