import type { Halt } from '../journal/halt.js';
import type { StepName } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';
import { listGroupProblems } from '../simulator/aftermath.js';
import type { Listener } from '../simulator/hands.js';
import { type Ended, Scenario, type Setup } from '../simulator/scenario.js';
import { requireHalt } from './restarting.js';

/** A simulated cluster in an Auto Scaling group, whose template already has version 2. Its last node is the leader. */
export class Grouped extends Scenario {
  constructor(more: Partial<Setup> = {}) {
    super({ seed: 3, nodes: 3, strategy: 'group', ...more });
  }

  planUpgrade(): Promise<Plan> {
    return this.mustPlan('upgrade', '2');
  }

  /** Plans and runs the upgrade. */
  async upgrade(listen?: Listener): Promise<Ended> {
    return this.runOnce(await this.planUpgrade(), this.hands(), listen);
  }

  async upgradeUntilHalt(listen?: Listener): Promise<Halt> {
    return requireHalt(await this.upgrade(listen));
  }

  async abort(listen?: Listener): Promise<Ended> {
    await this.ask('abort', 'the template is broken');
    return this.runOnce(null, this.hands(), listen);
  }

  /** The problems after an abort that should have kept every old member, and nothing else. */
  listProblemsAfterAbort(): readonly string[] {
    this.world.time.pass(4 * this.world.profile.stopMs);
    return [...this.world.sampler.violations, ...listGroupProblems(this.world, () => 'ami-1')];
  }
}

/** A listener that acts once, when a step of the first node has started or passed. */
export function once(kind: 'step-passed' | 'step-started', step: StepName, act: () => unknown): Listener {
  let isDone = false;
  return (event) => {
    if (isDone || event.kind !== 'recorded') return;
    const { fact } = event.entry;
    isDone = fact.kind === kind && fact.step === step;
    if (isDone) act();
  };
}
