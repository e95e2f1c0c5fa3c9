import { z } from 'zod';
import { type StepName, stepNames } from '../model/step-name.js';
import type { GateName } from '../model/gate-name.js';
import type { Effect } from './effect.js';

/** The values that support a verdict. */
export type Evidence = Readonly<Record<string, string | number | readonly string[]>>;

/**
 * The result of a gate. `not-yet`: wait, up to the deadline. `no`: a failure that needs an operator. `reopen`: an earlier step must be
 * repeated. `on` names the gate, `says` is the message, and `evidence` has the values behind it.
 */
export type Verdict =
  | {
      readonly kind: 'holds' | 'not-yet' | 'no';
      readonly on: string;
      readonly says: string;
      readonly evidence: Evidence;
    }
  | {
      readonly kind: 'reopen';
      readonly on: string;
      readonly says: string;
      readonly evidence: Evidence;
      readonly from: StepName;
    };

const common = {
  on: z.string(),
  says: z.string(),
  evidence: z.record(z.string(), z.union([z.string(), z.number(), z.array(z.string())])),
};

/** Validates a {@link Verdict} from a journal. */
export const verdictSchema: z.ZodType<Verdict> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['holds', 'not-yet', 'no']), ...common }),
  z.strictObject({ kind: z.literal('reopen'), ...common, from: z.enum(stepNames) }),
]);

/** The origin of a verdict: a gate, or the call or step that was refused. */
type VerdictSource = GateName | Effect['kind'] | StepName;

/** A verdict that the condition is met. */
export function holds(on: VerdictSource, says: string, evidence: Evidence = {}): Verdict {
  return { kind: 'holds', on, says, evidence };
}

/** A passing verdict without a message, for a gate that does not apply to this service or plan. */
export function notApplicable(on: VerdictSource): Verdict {
  return holds(on, '');
}

/** A verdict that the condition is not met yet, so the run waits. */
export function notYet(on: VerdictSource, says: string, evidence: Evidence = {}): Verdict {
  return { kind: 'not-yet', on, says, evidence };
}

/** A verdict that waiting will not help, so the run halts. */
export function no(on: VerdictSource, says: string, evidence: Evidence = {}): Verdict {
  return { kind: 'no', on, says, evidence };
}

/** A verdict that the result of an earlier step was undone, so the run repeats that step. */
export function reopen(on: VerdictSource, from: StepName, says: string): Verdict & { kind: 'reopen' } {
  return { kind: 'reopen', on, says, evidence: {}, from };
}
