import { z } from 'zod';
import { type StepName, stepNames, type Subject } from '../model/step-name.js';
import { type Verdict, verdictSchema } from './verdict.js';
import { gateNames } from '../model/gate-name.js';

/** A command that the operator may run next. A CLI renders it in its own syntax. */
export interface NextCommand {
  readonly command: 'resume' | 'abort' | 'rollback';
  readonly when: string;
}

/** A stop that needs an operator: the step, the cause and its evidence, notes on what is safe meanwhile, and the commands to run next. */
export interface Halt {
  readonly subject: Subject;
  readonly step: StepName;
  readonly because: string;
  readonly evidence: readonly Verdict[];
  readonly safe: readonly string[];
  readonly next: readonly NextCommand[];
}

/** Why a run halted, as a stable code. */
export type HaltCause = 'check-failed' | 'call-refused' | 'deadline-exceeded' | 'attempts-exhausted';

/** The cause of a halt. It is derived from the evidence, so it also works for journals of earlier versions. */
export function haltCause({ evidence }: Halt): HaltCause {
  if (evidence.some(({ kind }) => kind === 'reopen')) return 'attempts-exhausted';
  const denial = evidence.find(({ kind }) => kind === 'no');
  if (denial === undefined) return 'deadline-exceeded';
  return gateNames.some((gate) => gate === denial.on) ? 'check-failed' : 'call-refused';
}

/** Whether a run has halted because a member or its new instance has failed. */
export function isMemberFailure({ evidence }: Pick<Halt, 'evidence'>): boolean {
  return evidence.some(
    ({ kind, on }) => kind === 'no' && ['member-health', 'replacement-lives', 'service-runs'].includes(on),
  );
}

/** Whether a run has halted at a path or a call of a description, which only an edit of that file cures. */
export function isDescriptionMistake({ evidence }: Pick<Halt, 'evidence'>): boolean {
  return evidence.some(
    ({ kind, evidence: { problem } }) =>
      kind === 'no' && (problem === 'unfit-answer' || problem === 'silenced'),
  );
}

/** Validates a {@link Halt} from a journal. */
export const haltSchema: z.ZodType<Halt> = z.strictObject({
  subject: z.string(),
  step: z.enum(stepNames),
  because: z.string(),
  evidence: z.array(verdictSchema),
  safe: z.array(z.string()),
  next: z.array(z.strictObject({ command: z.enum(['resume', 'abort', 'rollback']), when: z.string() })),
});
