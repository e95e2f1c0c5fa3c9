import type { ExitCode, Reason } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { describeRun } from '../state/describe-operation.js';
import type { CommandHints } from '../messages/command-hints.js';
import type { Situation } from './situation.js';

/** A refusal, and the command that helps. */
export interface RefusedAction {
  readonly kind: 'refused';
  readonly reason: Reason;
  readonly exitCode: ExitCode;
  readonly because: string;
  readonly next?: NextStep;
}

/** The refusal of every command while Terraform's state lacks the stack. */
export function lost(
  { instances, record }: Extract<Situation, { readonly kind: 'stack-lost' }>,
  {
    environment,
    state,
    hints,
  }: { readonly environment: string; readonly state: string; readonly hints: CommandHints },
): RefusedAction {
  if (instances.length > 0) {
    return refused(
      'stack-lost',
      `${instances.join(', ')} of ${environment} are running, but their stack is not in Terraform's state: restore an earlier version of ${state}.`,
    );
  }
  const described = record === null ? 'A run' : describeRun(record);
  return refused(
    'stack-lost',
    `${described} has not finished, and its stack was destroyed or its state is missing.`,
    hints.other('destroy'),
  );
}

/** Builds a refusal. */
export function refused(
  reason: Reason,
  because: string,
  next?: NextStep,
  exitCode: ExitCode = 4,
): RefusedAction {
  return { kind: 'refused', reason, exitCode, because, ...(next === undefined ? {} : { next }) };
}
