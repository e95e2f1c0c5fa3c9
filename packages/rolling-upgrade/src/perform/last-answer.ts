import type { Decision } from '../decide/decision.js';
import { notYet, type Verdict } from '../journal/verdict.js';
import type { Outcome } from './outcome.js';

/** The error of the last unsuccessful call, which is shown if the run halts at that step. */
export interface LastAnswer {
  readonly step: string;
  readonly verdict: Verdict;
}

/** The reason why no call is made on a stale observation. */
export const tooOld: Verdict = notYet(
  'a-later-look',
  'the observation is too old to act on: EC2 or the members respond more slowly than the setting freshMs allows',
);

/** An attach is retried several times a second during the detach, so the same rejection is reported only once. */
export function repeatsRejectedAttach(
  call: Decision & { kind: 'act' },
  outcome: Outcome,
  last: LastAnswer | undefined,
): boolean {
  if (call.step !== 'attach-volume' || outcome.kind !== 'again') return false;
  return last?.step === call.step && last.verdict.says === outcome.because;
}

/** Adds the last call's error to the evidence of a halt at the same step. */
export function withAnswer<Kind extends Decision>(
  decision: Kind,
  bySubject: ReadonlyMap<string, LastAnswer>,
): Kind {
  if (decision.kind !== 'halt') return decision;
  const { halt } = decision;
  const last = bySubject.get(halt.subject);
  if (last?.step !== halt.step) return decision;
  if (halt.evidence.includes(last.verdict)) return decision;
  return { ...decision, halt: { ...halt, evidence: [...halt.evidence, last.verdict] } };
}
