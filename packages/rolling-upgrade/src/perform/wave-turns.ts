import type { DecideInput } from '../decide/decide.js';
import type { Halt } from '../journal/halt.js';
import type { Subject } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';

/** What a runner remembers between decisions while several nodes are replaced at once. Another runner finds the same again by itself. */
export class WaveTurns implements Pick<DecideInput, 'heldHalts' | 'yielded'> {
  readonly heldHalts: Halt[] = [];
  readonly yielded: Set<Subject> = new Set<Subject>();

  /** Keeps a halt back, so that `decide` can bring back the rest of the wave. False if it is to be recorded now. */
  hold(plan: Plan, halt: Halt): boolean {
    const isHeld = this.heldHalts.some(({ subject }) => subject === halt.subject);
    if (isHeld || !isInWave(plan, halt.subject)) return false;
    this.heldHalts.push(halt);
    return true;
  }

  /** Lets the other nodes of the wave go first after a call that has to be repeated. False outside a wave. */
  giveWay(plan: Plan, subject: Subject): boolean {
    if (!isInWave(plan, subject)) return false;
    this.yielded.add(subject);
    return true;
  }
}

function isInWave({ moves }: Plan, subject: Subject): boolean {
  return moves.some(({ node, wave }) => node === subject && wave !== undefined);
}
