import type { DecideInput } from '../decide/decide.js';
import type { Wait } from '../decide/decision.js';
import type { Halt } from '../journal/halt.js';
import type { Subject } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';

/** A runner's in-memory state while several nodes are replaced at once. It is not journaled, because another runner can rediscover it. */
export class WaveTurns implements Pick<DecideInput, 'heldHalts' | 'yielded'> {
  readonly heldHalts: Halt[] = [];
  readonly yielded: Set<Subject> = new Set<Subject>();

  /** Defers a halt so that `decide` can finish the rest of the wave. Returns false if the halt must be recorded now. */
  hold(plan: Plan, halt: Halt): boolean {
    const isHeld = this.heldHalts.some(({ subject }) => subject === halt.subject);
    if (isHeld || !isInWave(plan, halt.subject)) return false;
    this.heldHalts.push(halt);
    return true;
  }

  /** Lets the other nodes of the wave go first after a call that has to be repeated. False if the run waits instead. */
  giveWay(plan: Plan, { subject, step }: Omit<Wait, 'for'>): boolean {
    // Each new node waits until a tag reaches its metadata. One after another, those waits would use up the other nodes' deadlines.
    const isFirstMount = plan.intent === 'create' && step === 'mount-volume';
    if (!isFirstMount && !isInWave(plan, subject)) return false;
    this.yielded.add(subject);
    return true;
  }
}

function isInWave({ moves }: Plan, subject: Subject): boolean {
  return moves.some(({ node, wave }) => node === subject && wave !== undefined);
}
