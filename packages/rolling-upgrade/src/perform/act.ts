import type { Decision } from '../decide/decision.js';
import { goBack } from '../decide/decide-step.js';
import { haltFor } from '../decide/halt-for.js';
import type { Held } from '../journal/lease.js';
import { type Progress, subjectOf } from '../journal/progress.js';
import { no, reopen } from '../journal/verdict.js';
import type { Observation } from '../model/observation.js';
import { isPlannedChange } from '../plan/order.js';
import type { Plan } from '../plan/plan.js';
import type { StopSignal } from './events.js';
import { checkLeaseForCall } from './hold-lease.js';
import type { Outcome } from './outcome.js';
import { perform } from './perform.js';
import type { Ports } from './ports.js';
import { tokenOf } from './token.js';

type AfterRefusal = Extract<Decision, { kind: 'halt' | 'reopen' }>;
type ActDecision = Extract<Decision, { kind: 'act' }>;

/** The outcome of an effect, or the reason why this runner did not attempt it. */
export type Acted =
  | {
      readonly kind: 'acted';
      readonly outcome: Outcome;
      /** Computes the decision that follows if the call was permanently refused. */
      readonly refused: (progress: Progress, observation: Observation) => AfterRefusal;
    }
  | { readonly kind: 'not-holder'; readonly by: string }
  /** The operator requested an immediate stop before the call was made. */
  | { readonly kind: 'stopped' };

/** A decision to carry out, with its plan and the operator's stop signal, which is checked right before the call. */
interface What {
  readonly plan: Plan;
  readonly acceptedAt: number;
  readonly decision: ActDecision;
  readonly stop: StopSignal;
}

/**
 * Checks that this runner still holds the lease, then makes the call. The journal alone cannot block a stale runner's cloud calls: a runner
 * that was suspended after its append would otherwise act on state that another runner has changed.
 */
export async function act(ports: Ports, held: Held, what: What): Promise<Acted> {
  const { plan, decision } = what;
  const answer = await checkLeaseForCall(ports, held, plan);
  if (answer.kind === 'taken') return { kind: 'not-holder', by: answer.by };
  if (what.stop.wish() === 'now') return { kind: 'stopped' };
  const token = tokenOf(
    { plan: plan.hash, acceptedAt: what.acceptedAt },
    decision.subject,
    decision.step,
    decision.attempt,
  );
  const isUrgent = decision.effect.kind === 'hand-over' && !isPlannedChange(plan);
  const call = { token, notAfter: answer.held.until, ...(isUrgent && { isUrgent }) };
  const outcome = await perform(ports, decision.effect, call).catch((cause: unknown): Outcome => ({
    kind: 'unknown',
    because: String(cause),
  }));
  const { subject, step } = decision;
  const because = outcome.kind === 'refused' ? outcome.because : '';
  const refused = (progress: Progress, observation: Observation): AfterRefusal => {
    const situation = { plan, progress, observation };
    // The node is down, so if EC2 refuses the root volume replacement, roll the node back instead of halting. If EC2 refuses to reattach
    // the old root volume, the next attempt uses its snapshot.
    const { effect } = decision;
    const isByVolume = effect.kind === 'replace-root' && effect.by.kind === 'volume';
    const isForth = subjectOf(progress, subject).root?.course === 'forth';
    if (step === 'replace-root' && (isByVolume || isForth)) {
      const next = goBack(situation, subject, reopen(step, step, because));
      return next.kind === 'reopen' && isByVolume && isForth ? { ...next, retry: 'by-snapshot' } : next;
    }
    const evidence = [no(decision.effect.kind, because)];
    return { kind: 'halt', halt: haltFor(situation, { subject, step, because, evidence }) };
  };
  return { kind: 'acted', outcome, refused };
}
