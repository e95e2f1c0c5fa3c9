import type { GroupEffect } from '../journal/effect.js';
import {
  countSurplus,
  type GroupInstance,
  groupProcesses,
  type ObservedScalingGroup,
} from '../model/scaling-group.js';
import { done, type Outcome } from '../perform/outcome.js';
import { EventualTable } from './eventual-table.js';
import type { GroupWorld, SimSuccessors } from './sim-successors.js';

/** A simulated Auto Scaling group whose three sizes are equal. It acts by itself whenever a process runs, and its listings lag. */
export class SimGroup {
  /** The template's version. Version N has the image `ami-N`, unless `image` overrides that. */
  version = 2;
  image: string | undefined;
  min = 0;
  max = 0;
  desired = 0;
  blockers: readonly string[] = [];
  hasCapacity = true;
  /** The only zone with capacity, if the others have none. */
  zoneWithCapacity: string | undefined;
  /** How long an instance waits at a lifecycle hook (ms). The launch hook of one that leaves standby is never completed by itself. */
  hookMs = 0;
  readonly suspended: Set<string> = new Set<string>();
  readonly instances: Map<string, GroupInstance> = new Map<string, GroupInstance>();
  readonly #world: GroupWorld;
  readonly #successors: SimSuccessors;
  readonly #listings: EventualTable<ObservedScalingGroup>;

  constructor(world: GroupWorld, successors: SimSuccessors) {
    this.#world = world;
    this.#successors = successors;
    this.#listings = new EventualTable(world.profile.staleMs);
  }

  /** Puts the running instances into the group. */
  establish(): void {
    for (const { id, templateVersion } of this.#world.cloud.machines.values())
      this.#add(id, templateVersion, 'InService');
    this.max = this.instances.size;
    this.apply();
    this.#world.time.everyTick(() => this.#tick());
  }

  /** Acts like `terraform apply`, which restores the sizes and resumes every process. */
  apply(): void {
    [this.min, this.desired] = [this.max, this.max];
    this.suspended.clear();
    this.#publish();
  }

  look(): ObservedScalingGroup {
    const [seen = this.#describe()] = this.#listings.read(this.#world.time.now, this.#world.random);
    const instances = seen.instances.map((one) => ({ ...one, member: this.#successors.identify(one.id) }));
    return { ...seen, instances };
  }

  suspend(processes: readonly string[]): void {
    for (const process of processes) this.suspended.add(process);
    this.#publish();
  }

  carryOut(effect: GroupEffect): Outcome {
    const outcome = this.#change(effect);
    this.#publish();
    return outcome;
  }

  #change(effect: GroupEffect): Outcome {
    switch (effect.kind) {
      case 'remove-peer':
        return this.#successors.removePeer(effect);
      case 'resume-process':
        this.suspend(groupProcesses);
        this.suspended.delete(effect.process);
        return done();
      case 'resize-group':
        [this.min, this.desired] = [effect.min, effect.desired];
        return done();
      case 'enter-standby':
        this.#move(effect.instance, ['InService', 'EnteringStandby', 'Standby']);
        return done();
      case 'exit-standby':
        return this.#exitStandby(effect.instance);
      case 'complete-hooks':
        if (effect.result === 'ABANDON') this.terminate(effect.instance);
        else this.#move(effect.instance, ['Pending:Wait', 'Pending:Proceed', 'InService']);
        return done();
      case 'terminate-in-group':
        return this.#terminate(effect.instance);
    }
  }

  #exitStandby(id: string): Outcome {
    if (this.instances.get(id)?.lifecycle !== 'Standby') return done();
    if (this.suspended.has('Launch')) return { kind: 'again', because: 'Launch is suspended' };
    if (this.desired === this.max) return { kind: 'again', because: 'the group is at its maximum' };
    this.desired += 1;
    this.#move(id, ['Standby', 'Pending', this.hookMs > 0 ? 'Pending:Wait' : 'InService']);
    return done();
  }

  #terminate(id: string): Outcome {
    if (this.suspended.has('Terminate')) return { kind: 'again', because: 'Terminate is suspended' };
    if (this.instances.get(id)?.lifecycle.startsWith('Pending') === true)
      return { kind: 'again', because: 'ScalingActivityInProgress' };
    this.terminate(id);
    return done();
  }

  /** Terminates an instance, after its lifecycle hook. */
  terminate(id: string): void {
    const { time, profile } = this.#world;
    if (this.instances.get(id)?.lifecycle.startsWith('Terminating') !== false) return;
    this.#set(id, this.hookMs > 0 ? 'Terminating:Wait' : 'Terminating');
    time.in(this.hookMs, () => this.#successors.terminate(id));
    time.in(this.hookMs + 2 * profile.stopMs, () => this.instances.delete(id));
  }

  /** Takes an instance that is in the first state into the second, and a little later into the third. */
  #move(
    id: string,
    [from, through, to]: readonly [string, string, string],
    ms = this.#world.profile.stopMs,
  ): void {
    if (this.instances.get(id)?.lifecycle !== from) return;
    this.#set(id, through);
    this.#world.time.in(ms, () => {
      if (this.instances.get(id)?.lifecycle === through) this.#set(id, to);
    });
  }

  #set(id: string, lifecycle: string): void {
    const instance = this.instances.get(id);
    if (instance !== undefined) this.instances.set(id, { ...instance, lifecycle });
  }

  #add(id: string, version: number, lifecycle: string): void {
    const { zone = '', image = '', node = '' } = this.#world.cloud.machines.get(id) ?? {};
    const machine = { image, address: this.#successors.findAddress(node) };
    this.instances.set(id, {
      id,
      zone,
      lifecycle,
      source: nameSource(version),
      machine,
      member: { because: '' },
    });
  }

  #tick(): void {
    const surplus = countSurplus(this.#describe());
    if (surplus > 0 && !this.suspended.has('Terminate')) {
      this.#world.sampler.blame('the group has chosen an instance to terminate');
      this.terminate([...this.instances.keys()][0] ?? '');
    }
    if (surplus < 0 && this.hasCapacity && !this.suspended.has('Launch')) this.#launch();
    this.#publish();
  }

  #launch(): void {
    const { zones, image, instances } = this.#describe();
    const count = (zone: string): number =>
      instances.filter((one) => one.zone === zone && /^(?:InService|Pending)/.test(one.lifecycle)).length;
    const [emptiest = ''] = zones.toSorted((one, other) => count(one) - count(other));
    const id = this.#successors.launch(this.zoneWithCapacity ?? emptiest, image, this.version);
    this.#add(id, this.version, 'Pending');
    const waiting = this.hookMs > 0 ? 'Pending:Wait' : 'Pending';
    this.#move(id, ['Pending', waiting, 'InService'], this.#world.profile.bootMs + this.hookMs);
  }

  #describe(): ObservedScalingGroup {
    return {
      name: 'kv',
      min: this.min,
      desired: this.desired,
      zones: ['zone-a', 'zone-b', 'zone-c'],
      source: nameSource(this.version),
      image: this.image ?? `ami-${String(this.version)}`,
      suspended: [...this.suspended],
      instances: [...this.instances.values()],
      blockers: this.blockers,
    };
  }

  #publish(): void {
    this.#listings.write('kv', this.#describe(), this.#world.time.now);
  }
}

/** The name of a version of the simulated launch template. */
export function nameSource(version: number): string {
  return `version ${String(version)} of the launch template lt-kv`;
}
