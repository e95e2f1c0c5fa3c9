import { type ExitCode, type Reason, reasonLines } from '@moult/service';
import type { Frontend } from './frontend.js';
import type { NextStep } from '@moult/service/internal';

/** How a command, or a part of it, has ended without an exception. */
export interface Outcome {
  /** The sentences to print. The first one is the message. */
  readonly lines: readonly string[];
  readonly reasons?: readonly Reason[];
  /** The command to run next. */
  readonly next?: NextStep | undefined;
  /** Other commands that may follow. */
  readonly also?: readonly NextStep[];
}

/** The destination of a command's output. */
export interface Output {
  readonly say: (line: string) => void;
  readonly frontend: Pick<Frontend, 'onOutcome' | 'shortOutput'>;
}

/** Renders an outcome as text. Pure. */
export function formatOutcome({ lines, reasons = [], next, also = [] }: Outcome): readonly string[] {
  return [
    ...lines,
    ...reasonLines(...reasons),
    ...(next === undefined ? [] : [`next: ${next.text}`]),
    ...also.map(({ text }) => `also: ${text}`),
  ];
}

/** Passes an outcome to the command's caller, and prints it. */
export function reportOutcome(output: Output, outcome: Outcome): void {
  const { lines, reasons = [], next = null } = outcome;
  output.frontend.onOutcome?.({ message: lines[0] ?? null, reasons, next });
  for (const line of formatOutcome(outcome)) output.say(line);
}

/** Why a command has stopped before its goal. */
export type StopKind = 'declined' | 'interrupted' | 'needs-operator' | 'refused';

/** The exit code that documents each kind of stop, in reports and on the command line. */
export const stopCodes: Readonly<Record<StopKind, ExitCode>> = {
  declined: 1,
  'needs-operator': 3,
  refused: 4,
  interrupted: 130,
};

/**
 * A command has stopped before its goal, although nothing has failed: for example, its run was paused. The steps that would follow are
 * skipped, and the command's caller reports the outcome.
 */
export class CommandStopped extends Error {
  override readonly name = 'CommandStopped';
  readonly kind: StopKind;
  readonly outcome: Outcome;
  /** The command's result up to the stop, if it has one. */
  readonly result: unknown;

  constructor(kind: StopKind, outcome: Outcome, result?: unknown) {
    super(outcome.lines[0] ?? 'The command did not finish.');
    this.kind = kind;
    this.outcome = outcome;
    this.result = result;
  }
}

/** The stop of a command whose confirmation prompt the operator has declined. */
export function createDecline(): CommandStopped {
  return new CommandStopped('declined', { lines: ['nothing was changed'], reasons: ['declined'] });
}
