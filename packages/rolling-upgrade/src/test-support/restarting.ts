import type { Halt } from '../journal/halt.js';
import type { RestartOptions } from '../model/in-place.js';
import type { Planned } from '../plan/plan-upgrade.js';
import type { Plan } from '../plan/plan.js';
import { type Ended, Scenario, type Setup } from '../simulator/index.js';
import type { Machine } from '../simulator/machine.js';

/** The options of a restart with a script. */
export const scripted: RestartOptions = { script: 'a'.repeat(64), expectsVersion: true };

/** A simulated cluster that is restarted. Its last node is the leader. */
export class Restarting extends Scenario {
  constructor(inPlace: RestartOptions = {}, more: Partial<Setup> = {}) {
    super({ seed: 3, nodes: 3, strategy: 'restart', inPlace, ...more });
  }

  planFor(nodes: readonly string[], version = '1'): Promise<Planned> {
    return this.plan('restart', this.release(version), { nodes, rebuild: false });
  }

  /** Like `planFor`, but throws unless the result is a plan. */
  async mustPlanFor(nodes: readonly string[], version = '1'): Promise<Plan> {
    const planned = await this.planFor(nodes, version);
    if (planned.kind !== 'planned') throw new Error(`expected a plan: ${JSON.stringify(planned)}`);
    return planned.plan;
  }

  findMachine(node: string): Machine {
    const machine = [...this.world.cloud.machines.values()].find((one) => one.node === node);
    if (machine === undefined) throw new Error(`${node} has no instance`);
    return machine;
  }

  /** How often something has happened on each node, in the order of their names. */
  count(what: 'reboots' | 'scripts' | 'starts'): readonly number[] {
    return this.world.nodes.map(({ name }) => this.world.restarts.historyOf(this.findMachine(name).id)[what]);
  }

  async resume(): Promise<Ended> {
    await this.ask('resume', 'fixed');
    return this.runOnce(null);
  }
}

/** The halt with which a run has ended. Throws if it has ended otherwise. */
export function requireHalt(end: Ended): Halt {
  if (end.kind !== 'halted') throw new Error(`expected a halt: ${JSON.stringify(end)}`);
  return end.halt;
}
