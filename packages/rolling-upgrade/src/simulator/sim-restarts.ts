import type { Effect } from '../journal/effect.js';
import type { ObservedUnits, ScriptStatus } from '../model/in-place.js';
import type { Call } from '../perform/call.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { EffectOf } from '../perform/ports.js';
import type { Machine } from './machine.js';
import type { CloudParts, SimCloud } from './sim-cloud.js';
import type { SimService } from './sim-service.js';

/** The effects of the strategy `restart`. */
type RestartEffect = EffectOf<
  'reboot' | 'restart-unit' | 'run-script' | 'snapshot-instance' | 'start-units' | 'stop-units'
>;

/** The parts of the simulation that restarts affect. */
interface World extends Pick<CloudParts, 'profile' | 'time'> {
  readonly cloud: SimCloud;
  readonly service: SimService;
  takeDown(instance: string, act: () => Outcome): Outcome;
}

/** The counts of an instance's starts, reboots and scripts, and the status of its last script. */
interface History {
  starts: number;
  reboots: number;
  scripts: number;
  script?: ScriptStatus;
}

/** Simulates the systemd units of the instances, their reboots, and the scripts that run on them. */
export class SimRestarts {
  /** The work of a script, which returns its exit code, or null if it ends without one. */
  onScript: (machine: Machine) => number | null = () => 0;
  /** Whether the member's unit starts at boot. */
  isEnabled = true;
  /** The instances on which another server uses the member's data. */
  readonly strayServers: Set<string> = new Set<string>();
  readonly #histories = new Map<string, History>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** The starts, reboots and scripts of an instance since the cluster was established. */
  historyOf(instance: string): History {
    const history = this.#histories.get(instance) ?? { starts: 0, reboots: 0, scripts: 0 };
    this.#histories.set(instance, history);
    return history;
  }

  look(instance: string): ObservedUnits {
    const at = this.#world.time.now;
    const machine = this.#reach(instance);
    if (machine === null) return { instance, at, answer: { kind: 'silent', because: 'no SSH banner' } };
    const { starts, reboots, script } = this.historyOf(instance);
    const answer = {
      kind: 'answered',
      boot: String(reboots),
      isBooting: false,
      start: machine.service === 'running' ? String(starts) : null,
      units: machine.service,
      processes: `${String(starts)} ${machine.service}`,
      ...(script && { script }),
      ...(this.strayServers.has(instance) && { strayServer: 'other.service' }),
    } as const;
    return { instance, at, answer };
  }

  carryOut(effect: RestartEffect, call: Pick<Call, 'token'>): Outcome {
    const machine = this.#reach(effect.instance);
    if (machine === null) return { kind: 'again', because: 'no SSH banner' };
    const { starts, reboots } = this.historyOf(machine.id);
    switch (effect.kind) {
      case 'restart-unit':
        if (machine.service === 'running' && effect.start === String(starts)) this.restart(machine);
        return done();
      case 'stop-units':
        this.#stop(machine);
        return done();
      case 'start-units':
        this.start(machine);
        return done();
      case 'reboot':
        if (effect.boot === String(reboots)) this.#reboot(machine);
        return done();
      case 'snapshot-instance':
        return this.#snapshot(machine, effect.plan, call);
      case 'run-script':
        return this.#runScript(machine, call.token);
    }
  }

  /** Stops a member, and starts it again a little later. */
  restart(machine: Machine): void {
    this.#stop(machine);
    this.#world.time.in(this.#world.profile.stopMs, () => this.start(machine));
  }

  start(machine: Machine): void {
    if (machine.service === 'running' || machine.booting) return;
    machine.service = 'running';
    this.historyOf(machine.id).starts += 1;
    this.#world.service.started(machine);
  }

  #stop(machine: Machine): void {
    this.#world.takeDown(machine.id, () => {
      machine.service = 'stopped';
      return done();
    });
  }

  #reboot(machine: Machine): void {
    const { time, profile } = this.#world;
    this.#stop(machine);
    machine.booting = true;
    this.historyOf(machine.id).reboots += 1;
    time.in(profile.bootMs, () => {
      machine.booting = false;
      if (this.isEnabled) this.start(machine);
    });
  }

  #snapshot({ mounted }: Machine, plan: string, call: Pick<Call, 'token'>): Outcome {
    const effect: Effect = { kind: 'snapshot-volume', volume: mounted ?? '', plan };
    const taken = this.#world.cloud.snapshot(effect, call);
    return taken.kind === 'done' ? done({ ...taken.result, all: taken.result['snapshot'] ?? '' }) : taken;
  }

  #runScript(machine: Machine, token: string): Outcome {
    const history = this.historyOf(machine.id);
    if (history.script?.token === token) return done({ token });
    if (machine.service === 'running') return { kind: 'refused', because: 'the member is running' };
    history.scripts += 1;
    history.script = { kind: 'running', token };
    this.#world.time.in(this.#world.profile.bootMs, () => {
      const code = this.onScript(machine);
      history.script =
        code === null ? { kind: 'vanished', token } : { kind: 'exited', token, code, log: 'failed' };
    });
    return done({ token });
  }

  #reach(instance: string): Machine | null {
    const machine = this.#world.cloud.machines.get(instance);
    return machine?.state !== 'running' || machine.lost || machine.booting ? null : machine;
  }
}
