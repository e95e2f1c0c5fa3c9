import { clockText, type Halt, haltCause, type RunEnd } from '@moult/rolling-upgrade';
import { approvalName } from '../checks/approval.js';
import { reasonPlaceholder, type CommandHints } from './command-hints.js';
import { type Reason, reasonLines } from '@moult/service';

/** The final lines and the exit code of a run. */
export interface RunEnding {
  readonly lines: readonly string[];
  /** The exit code: 0 for success, 1 for a bug, 3 if an operator must act, 130 after a safe interruption. */
  readonly exitCode: 0 | 1 | 3 | 130;
}

/** Prints how a run ended and returns its exit code. `recoveryHint` is the command that recovers nodes that an abort left out of service. */
export function reportRunEnd(
  { say, hints }: { readonly say: (line: string) => void; readonly hints: CommandHints },
  end: RunEnd,
  recoveryHint: string,
): RunEnding['exitCode'] {
  const { lines, exitCode } = describeRunEnd(end, hints, recoveryHint);
  for (const line of lines) say(line);
  return exitCode;
}

/** Whether a run did all that was planned. */
export function isDone(end: RunEnd): boolean {
  return end.kind === 'finished' && end.outcome === 'done';
}

/** Describes how a run ended. `hints` formats the next command; `recoveryHint` is the command that recovers nodes that an abort left out of service. Pure. */
export function describeRunEnd(end: RunEnd, hints: CommandHints, recoveryHint: string): RunEnding {
  const { lines, exitCode } = describeInWords(end, hints, recoveryHint);
  const next = lines.findIndex((line) => line.startsWith('next: '));
  const at = next === -1 ? lines.length : next;
  return { lines: [...lines.slice(0, at), ...reasonLines(...reasonsOf(end)), ...lines.slice(at)], exitCode };
}

function reasonsOf(end: RunEnd): readonly Reason[] {
  if (end.kind === 'halted') return [end.kind, haltCause(end.halt)];
  if (end.kind === 'interrupted')
    return [end.kind, end.at === 'safe-point' ? 'stopped-at-safe-point' : 'stopped-at-once'];
  if (end.kind === 'paused' && end.check !== undefined)
    return [end.kind, end.check.name === approvalName ? 'approval-required' : 'paused-by-check'];
  if (end.kind !== 'finished') return [end.kind];
  if (end.outcome === 'done') return [];
  return end.left.length === 0 ? ['aborted'] : ['aborted', 'aborted-incomplete'];
}

function describeInWords(end: RunEnd, hints: CommandHints, recoveryHint: string): RunEnding {
  switch (end.kind) {
    case 'finished':
      return end.outcome === 'done'
        ? { lines: ['done: nothing is left to do.'], exitCode: 0 }
        : aborted(end.left, hints, recoveryHint);
    case 'halted':
      return { lines: haltLines(end.halt, hints), exitCode: 3 };
    case 'paused':
      return {
        lines: [`paused: ${end.because}`, `next: ${hints.other('resume', reasonPlaceholder)}`],
        exitCode: 3,
      };
    case 'interrupted':
      return {
        lines: [
          end.at === 'safe-point'
            ? 'stopped at a safe point: no node is out.'
            : 'stopped immediately; the journal is complete.',
          'to resume, run the same command again',
          `next: ${hints.again}`,
        ],
        exitCode: 130,
      };
    case 'busy':
      return {
        lines: [
          `${end.by} holds the lease of this cluster, until ${clockText(end.until)} at least.`,
          `next: ${hints.other('status')}`,
        ],
        exitCode: 3,
      };
    case 'overtaken':
      return {
        lines: [
          `${overtaker(end.by)}; this command has changed nothing since.`,
          `next: ${hints.other('status')}`,
        ],
        exitCode: 3,
      };
    case 'other-plan':
      return {
        lines: [`another plan (${end.hash.slice(0, 12)}) is under way.`, `next: ${hints.other('status')}`],
        exitCode: 3,
      };
    case 'blind':
      return {
        lines: [
          `the cluster or its journal could not be reached for too long: ${end.because}`,
          'to resume, run the same command again',
          `next: ${hints.again}`,
        ],
        exitCode: 3,
      };
  }
}

/** Describes who took over the lease. Even if the lease is free now, another run may have started and finished in the meantime. */
function overtaker(by: string): string {
  return by === 'nobody' ? 'the lease has expired, and another run may have taken over' : `${by} took over`;
}

function aborted(left: readonly string[], hints: CommandHints, recoveryHint: string): RunEnding {
  const lines =
    left.length === 0
      ? ['aborted: every node is in service.', `next: ${hints.other('plan')}`]
      : [`aborted; still out: ${left.join(', ')}.`, `next: ${recoveryHint}`];
  return { lines, exitCode: 3 };
}

function haltLines(halt: Halt, hints: CommandHints): readonly string[] {
  return [
    `halted at ${halt.subject} ${halt.step}: ${halt.because}`,
    ...halt.evidence.flatMap(({ on, says, evidence }) => [
      `  seen: ${on}: ${says}`,
      ...Object.entries(evidence).map(
        ([name, value]) => `        ${name} = ${Array.isArray(value) ? value.join(', ') : String(value)}`,
      ),
    ]),
    ...halt.safe.map((sentence) => `  safe: ${sentence}`),
    ...halt.next.map(({ command, when }) => `  ${command}: ${when}`),
    ...halt.next.map(({ command }, at) => {
      const line = hints.other(command, command === 'rollback' ? '' : reasonPlaceholder);
      return `${at === 0 ? 'next:' : 'also:'} ${line}`;
    }),
  ];
}
