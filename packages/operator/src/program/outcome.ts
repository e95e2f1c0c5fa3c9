import { type Reason, reasonLines } from '@moult/service';
import { type Frontend, frontendOf } from './frontend.js';

/** How a command, or a part of it, has ended without an exception. */
export interface Outcome {
  /** The sentences to print. The first one is the message. */
  readonly lines: readonly string[];
  readonly reasons?: readonly Reason[];
  /** The command to run next. */
  readonly next?: string | undefined;
  /** Other commands that may follow. */
  readonly also?: readonly string[];
}

/** The destination of a command's output. */
export interface Output {
  readonly say: (line: string) => void;
  readonly frontend?: Frontend | undefined;
}

/** Renders an outcome as text. Pure. */
export function formatOutcome({ lines, reasons = [], next, also = [] }: Outcome): readonly string[] {
  return [
    ...lines,
    ...reasonLines(...reasons),
    ...(next === undefined ? [] : [`next: ${next}`]),
    ...also.map((command) => `also: ${command}`),
  ];
}

/** Passes an outcome to the command's caller, and prints it. */
export function reportOutcome(output: Output, outcome: Outcome): void {
  const { lines, reasons = [], next = null } = outcome;
  frontendOf(output).onOutcome?.({ message: lines[0] ?? null, reasons, next });
  for (const line of formatOutcome(outcome)) output.say(line);
}

/** Reports that the operator has declined a confirmation prompt, and returns the exit code. */
export function reportDeclined(output: Output): 1 {
  reportOutcome(output, { lines: ['nothing was changed'], reasons: ['declined'] });
  return 1;
}
