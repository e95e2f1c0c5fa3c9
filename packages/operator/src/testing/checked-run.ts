import { setTimeout as sleep } from 'node:timers/promises';
import { type Check, planUpgrade } from '@moult/rolling-upgrade';
import type { Fact, Plan, RunningCheck } from '@moult/rolling-upgrade/internal';
import { aftermath, type Ended, type Hands, Scenario } from '@moult/rolling-upgrade/simulator';

/** A simulated upgrade of three nodes with real checks. Simulated time stands still while a check works. */
export class CheckedRun {
  readonly scenario: Scenario = new Scenario({ seed: 1, nodes: 3 });
  /** Whether the current check will never finish, so that simulated time may pass. */
  isHanging: () => boolean = () => false;
  #plan: Plan | null = null;
  #running: RunningCheck | null = null;

  /** Runs the upgrade until it ends or pauses, as one command would. The first call also plans the upgrade with these checks. */
  async run(checks: readonly Check[]): Promise<Ended> {
    const { scenario } = this;
    const plan = (this.#plan ??= await this.#planned(checks));
    return scenario.runOnce(plan, this.#hands(checks));
  }

  async facts(): Promise<readonly Fact[]> {
    return (await this.scenario.world.journal.read(0)).map(({ fact }) => fact);
  }

  /** The nodes that have been replaced. */
  async replaced(): Promise<readonly string[]> {
    return (await this.facts()).flatMap((fact) =>
      fact.kind === 'step-passed' && fact.step === 'prove' ? [fact.subject] : [],
    );
  }

  /** The nodes that are down, and every violation of an invariant. */
  problems(): readonly string[] {
    const { nodes, service, sampler } = this.scenario.world;
    return [
      ...nodes.flatMap(({ name }) => (service.isUp(name) ? [] : [`${name} is out`])),
      ...sampler.violations,
    ];
  }

  /** Everything that is wrong after a finished run. */
  aftermath(): readonly string[] {
    return this.#plan === null ? ['no run'] : aftermath(this.scenario.world, this.#plan);
  }

  async #planned(checks: readonly Check[]): Promise<Plan> {
    const { scenario } = this;
    const observation = await scenario.observe();
    const release = scenario.release('2');
    const planned = planUpgrade({ intent: 'upgrade', release, observation, rules: scenario.rules, checks });
    if (planned.kind !== 'planned') throw new Error(JSON.stringify(planned));
    return planned.plan;
  }

  #hands(checks: readonly Check[]): Hands {
    const hands = this.scenario.hands();
    const { clock } = hands.ports;
    const tracked = checks.map((check): Check => ({
      ...check,
      start: (event) => (this.#running = check.start(event)),
    }));
    const paced = async (ms: number): Promise<void> => {
      while (this.#running?.result() === null && !this.isHanging()) await sleep(0);
      await clock.sleep(ms);
    };
    Object.assign(hands.ports, { checks: tracked, clock: { ...clock, sleep: paced } });
    return hands;
  }
}
