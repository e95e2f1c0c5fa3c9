import type { ObservedService } from '../model/observation.js';
import type { NodeSpec } from '../model/release.js';
import type { GroupInstance } from '../model/scaling-group.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { EffectOf } from '../perform/ports.js';
import type { Sampler } from './sampler.js';
import type { CloudParts, SimCloud } from './sim-cloud.js';
import type { SimService } from './sim-service.js';

/** The parts of the simulation that an Auto Scaling group affects. */
export interface GroupWorld extends CloudParts {
  readonly nodes: readonly NodeSpec[];
  readonly cloud: SimCloud;
  readonly service: SimService;
  readonly sampler: Sampler;
}

/** Simulates the members that join from new instances, and the removal of peers. */
export class SimSuccessors {
  /** Images whose instances accept no SSH login, although their members join. */
  readonly lockedImages: Set<string> = new Set<string>();
  /** Whether a new instance gets the address, and so the name, of a member that has left. */
  reusesAddresses = true;
  readonly #world: GroupWorld;

  constructor(world: GroupWorld) {
    this.#world = world;
  }

  /** Launches an instance whose member starts empty and joins by itself, and returns its id. */
  launch(zone: string, image: string, templateVersion: number): string {
    const { cloud, service, time, profile } = this.#world;
    const number = String(cloud.machines.size + 1);
    const free = this.reusesAddresses ? this.#findFormerMember() : undefined;
    const { name, address } = free ?? { name: `kv-${number}`, address: `10.78.0.${number}` };
    const node = { name, zone, address, volume: `vol-${number}` };
    const effect = { kind: 'launch', node: name, zone, image, template: 'lt-kv', templateVersion } as const;
    const launched = cloud.launch(effect, { token: `group-${number}` });
    const instance = launched.kind === 'done' ? String(launched.result['instance']) : '';
    const attachment = { kind: 'attached', instance } as const;
    cloud.addDisk({ id: node.volume, zone, attachment, history: 'initialised', identity: null, applied: 0 });
    service.members.set(name, { node, machine: null, since: 0, lastUp: time.now });
    service.nonVoters.delete(name);
    time.in(2 * profile.bootMs, () => {
      const machine = cloud.machines.get(instance);
      if (machine?.state !== 'running') return;
      Object.assign(machine, { mounted: node.volume, service: 'running', addresses: new Set([address]) });
      service.started(machine);
    });
    return instance;
  }

  findAddress(node: string): string {
    return this.#world.service.members.get(node)?.node.address ?? '';
  }

  identify(instance: string): GroupInstance['member'] {
    const machine = this.#world.cloud.machines.get(instance);
    const hasRun = machine?.wroteData === true && !this.lockedImages.has(machine.image);
    return hasRun ? { name: machine.node } : { because: 'no server answers' };
  }

  /** Adds the running members that have no vote yet to each answer. */
  addNonVoters(seen: ObservedService): ObservedService {
    const { service } = this.#world;
    const nonVoters = [...service.members.keys()].filter(
      (name) => service.isUp(name) && !service.voters.includes(name) && !service.nonVoters.has(name),
    );
    const members = seen.members.map((member) =>
      member.answer.kind === 'silent' ? member : { ...member, answer: { ...member.answer, nonVoters } },
    );
    return { ...seen, members };
  }

  /** Removes a peer, and checks that at least as many voters remain as the cluster had. A running member that is not stopped joins again. */
  removePeer({ address, instance }: EffectOf<'remove-peer'>): Outcome {
    const { service, cloud, sampler, nodes } = this.#world;
    if (service.leader === null) return { kind: 'again', because: 'no leader' };
    const machine = cloud.machines.get(instance ?? '');
    if (machine?.lost === true) return { kind: 'again', because: 'no SSH banner' };
    const name = [...service.members.values()].find(({ node }) => node.address === address)?.node.name;
    if (name === undefined) return done();
    if (machine !== undefined) machine.service = 'stopped';
    const wasVoter = service.voters.includes(name);
    service.voters = service.voters.filter((one) => one !== name);
    if (wasVoter && service.voters.length < nodes.length)
      sampler.blame(`the removal of ${name} left too few voters`);
    return done();
  }

  terminate(instance: string): void {
    const { cloud, service, sampler } = this.#world;
    const machine = cloud.machines.get(instance);
    if (machine === undefined) return;
    const isVoting = machine.service === 'running' && service.voters.includes(machine.node);
    if (isVoting && 'name' in this.identify(instance))
      sampler.blame(`the voter ${machine.node} was terminated`);
    cloud.end(machine);
  }

  #findFormerMember(): NodeSpec | undefined {
    const { members, voters } = this.#world.service;
    const former = [...members.values()].find(
      ({ node, machine }) => machine?.state === 'terminated' && !voters.includes(node.name),
    );
    return former?.node;
  }
}
