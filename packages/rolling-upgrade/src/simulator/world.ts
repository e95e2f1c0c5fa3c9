import type { Effect } from '../journal/effect.js';
import type { ObservedService } from '../model/observation.js';
import type { NodeSpec } from '../model/release.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { Call } from '../perform/call.js';
import type { EffectOf } from '../perform/ports.js';
import { MemoryJournal } from '../testing/memory-journal.js';
import { MemoryLease } from '../testing/memory-lease.js';
import { type Prng, prng } from './prng.js';
import type { Profile } from './profile.js';
import { Sampler } from './sampler.js';
import type { Machine } from './machine.js';
import { SimCloud } from './sim-cloud.js';
import { SimGroup } from './sim-group.js';
import { SimRestarts } from './sim-restarts.js';
import { SimRing } from './sim-ring.js';
import { SimRoots } from './sim-roots.js';
import { SimService } from './sim-service.js';
import { SimSuccessors } from './sim-successors.js';
import { Timeline } from './timeline.js';

type Act<Kind extends Effect['kind']> = (effect: EffectOf<Kind>, call: Pick<Call, 'token'>) => Outcome;

/** The whole simulation except the runners: a cloud, a service, a journal and a lease. */
export class World {
  readonly time: Timeline = new Timeline();
  readonly random: Prng;
  readonly profile: Profile;
  readonly nodes: readonly NodeSpec[];
  readonly cluster: string = 'sim/kv';
  readonly cloud: SimCloud;
  readonly roots: SimRoots;
  readonly restarts: SimRestarts = new SimRestarts(this);
  readonly successors: SimSuccessors = new SimSuccessors(this);
  /** It has no instances unless the strategy is `group`. */
  readonly group: SimGroup;
  readonly service: SimService;
  /** The simulated replica ring of a leaderless service, or null. Its members still run in `service`, but the ring reports their status. */
  readonly ring: SimRing | null;
  /** Images that do not mount the data volume, so that the service starts on an empty directory. */
  readonly forgetful: Set<string> = new Set<string>();
  /** Images that neither mount the data volume nor start the service without it. */
  readonly waitsForMount: Set<string> = new Set<string>();
  /** Whether an instance that stops its service confirms the clean unmount. */
  confirmsUnmount = true;
  /** How long the service takes to shut down (ms). Meanwhile its member looks healthy, and the stop call has to be repeated. */
  drainMs = 0;
  /** Answers the calls in a service's traits. */
  onCall: (effect: EffectOf<'service-call'>) => Outcome = () => ({
    kind: 'refused',
    because: 'unknown call',
  });
  readonly #drainsUntil = new Map<string, number>();
  readonly sampler: Sampler;
  readonly lease: MemoryLease;
  /** The journal of the current run. Each plan starts a new one. */
  journal: MemoryJournal = new MemoryJournal();
  /** The number of effects performed, by kind. */
  readonly effects: Map<Effect['kind'], number> = new Map<Effect['kind'], number>();

  readonly #acts: { readonly [Kind in Effect['kind']]: Act<Kind> } = {
    launch: (effect, call) => this.cloud.launch(effect, call),
    'stop-instance': (effect) => this.takeDown(effect.instance, () => this.cloud.stop(effect)),
    terminate: (effect) => this.takeDown(effect.instance, () => this.cloud.terminate(effect)),
    'stop-service': (effect) => this.takeDown(effect.instance, () => this.#stopService(effect.instance)),
    'detach-volume': (effect) => this.cloud.detach(effect),
    'attach-volume': (effect) => this.cloud.attach(effect),
    'snapshot-volume': (effect, call) => this.cloud.snapshot(effect, call),
    'move-address': (effect) => this.cloud.moveAddress(effect),
    'mount-volume': (effect) => this.#mount(effect),
    'start-service': (effect) => this.#startService(effect),
    'convert-data': ({ act, node }) => this.service.convert(act, node),
    'rebuild-member': (effect) => this.#rebuild(effect),
    'change-member': (effect) => this.#changeMember(effect),
    'service-call': (effect) => this.onCall(effect),
    'hand-over': ({ from, to }) => this.service.transfer(from, to),
    'save-snapshot': ({ plan, node }) => this.ring?.writeSentinel(plan, node) ?? this.service.saveSnapshot(),
    'set-guard': () => this.service.setGuard({ ...this.service.guard, cleanup: 'false' }),
    'restore-guard': ({ settings }) => this.service.setGuard(settings),
    'snapshot-root': (effect, call) => this.roots.snapshot(effect, call),
    'replace-root': (effect, call) => this.roots.replace(effect, call),
    'remove-root': (effect) => this.roots.remove(effect),
    'restart-unit': (effect, call) => this.restarts.carryOut(effect, call),
    'stop-units': (effect, call) => this.restarts.carryOut(effect, call),
    'start-units': (effect, call) => this.restarts.carryOut(effect, call),
    reboot: (effect, call) => this.restarts.carryOut(effect, call),
    'snapshot-instance': (effect, call) => this.restarts.carryOut(effect, call),
    'run-script': (effect, call) => this.restarts.carryOut(effect, call),
    'enter-standby': (effect) => this.group.carryOut(effect),
    'exit-standby': (effect) => this.group.carryOut(effect),
    'complete-hooks': (effect) => this.group.carryOut(effect),
    'terminate-in-group': (effect) => this.group.carryOut(effect),
    'resume-process': (effect) => this.group.carryOut(effect),
    'resize-group': (effect) => this.group.carryOut(effect),
    'remove-peer': (effect) => this.group.carryOut(effect),
  };

  constructor(
    seed: number,
    profile: Profile,
    nodes: readonly NodeSpec[],
    kind: 'quorum' | 'ring' = 'quorum',
  ) {
    this.random = prng(seed);
    this.profile = profile;
    this.nodes = nodes;
    const parts = { time: this.time, random: this.random, profile };
    this.cloud = new SimCloud(parts);
    this.roots = new SimRoots(this.cloud, parts, {
      down: (machine) => this.takeDown(machine.id, () => this.#goDown(machine)),
      up: (machine) => {
        this.#comeUp(machine);
      },
    });
    // A leaderless service never removes an absent member.
    const pruneMs = kind === 'ring' ? Infinity : profile.pruneMs;
    this.service = new SimService(nodes, this.cloud, { ...parts, profile: { ...profile, pruneMs } });
    this.ring = kind === 'ring' ? new SimRing(nodes, this.service, this.cloud, this.time) : null;
    this.sampler = new Sampler(this.cloud, this.service, this.time, this.ring);
    this.group = new SimGroup(this, this.successors);
    this.lease = new MemoryLease(() => this.time.now);
    for (const node of nodes) {
      this.cloud.addDisk({
        id: node.volume,
        zone: node.zone,
        attachment: { kind: 'free' },
        history: 'blank',
        identity: null,
        applied: 0,
      });
    }
  }

  lookAtMembers(nodes: readonly string[]): ObservedService {
    const seen = (this.ring ?? this.service).look(nodes);
    return this.group.instances.size === 0 ? seen : this.successors.addNonVoters(seen);
  }

  /** Makes a node unreachable, as if its instance hung. */
  lose(node: string): void {
    for (const machine of this.cloud.machines.values())
      if (machine.node === node && machine.state === 'running') machine.lost = true;
  }

  /** Makes a node reachable again, undoing `lose`. */
  mend(node: string): void {
    for (const machine of this.cloud.machines.values()) if (machine.node === node) machine.lost = false;
  }

  /** Starts a stopped instance, or reboots a running one, without any delay. */
  boot(machine: Machine): void {
    machine.state = 'running';
    this.cloud.show(machine);
    this.#comeUp(machine);
  }

  /** Performs an effect immediately. */
  carryOut(effect: Effect, call: Pick<Call, 'token'>): Outcome {
    this.effects.set(effect.kind, (this.effects.get(effect.kind) ?? 0) + 1);
    const act = this.#acts[effect.kind] as (effect: never, call: Pick<Call, 'token'>) => Outcome;
    return act(effect as never, call);
  }

  /** Performs an action that may stop an instance's member, and checks the safety rules if it does. */
  takeDown(instance: string, act: () => Outcome): Outcome {
    const node = this.cloud.machines.get(instance)?.node ?? '';
    const wasUp = this.service.isUp(node) && !this.service.nonVoters.has(node);
    const outcome = act();
    if (!this.service.isUp(node)) this.sampler.tookDown(node, wasUp);
    return outcome;
  }

  #goDown(machine: Machine): Outcome {
    machine.booting = true;
    machine.service = 'stopped';
    machine.mounted = null;
    return done();
  }

  /** Boots like an ordinary image: mounts what its fstab lists, and starts the service even if nothing was mounted. */
  #comeUp(machine: Machine): void {
    if (machine.state !== 'running') return;
    machine.booting = false;
    const { root } = machine;
    if (root === null || this.waitsForMount.has(root.image)) return;
    const data = [...this.cloud.disks.values()].find(
      ({ attachment }) => attachment.kind === 'attached' && attachment.instance === machine.id,
    );
    machine.mounted = this.forgetful.has(root.image) ? null : (data?.id ?? null);
    if (machine.mounted === null) machine.root = { ...root, startedEmpty: true };
    machine.service = 'running';
    machine.mode = 'rejoin';
    this.service.started(machine);
  }

  #stopService(instance: string): Outcome {
    const machine = this.cloud.machines.get(instance);
    if (machine?.state !== 'running' || machine.lost || machine.booting)
      return { kind: 'again', because: 'no SSH banner' };
    const until = this.#drainsUntil.get(instance) ?? this.time.now + this.drainMs;
    this.#drainsUntil.set(instance, until);
    if (this.time.now < until) return { kind: 'again', because: 'the service is still deactivating' };
    machine.service = 'stopped';
    machine.mounted = null;
    return done(this.confirmsUnmount ? { unmounted: 'yes' } : {});
  }

  #mount(effect: Extract<Effect, { kind: 'mount-volume' }>): Outcome {
    const { volume, instance, node, cluster, format } = effect;
    const machine = this.cloud.machines.get(instance);
    const disk = this.cloud.disks.get(volume);
    if (machine?.state !== 'running' || machine.lost || disk === undefined)
      return { kind: 'again', because: 'no SSH banner' };
    if (disk.attachment.kind !== 'attached' || disk.attachment.instance !== instance)
      return { kind: 'again', because: 'no such device' };
    if (disk.identity === null) {
      if (format === 'never') return { kind: 'refused', because: 'the volume has no filesystem' };
      this.cloud.initialise(disk, { cluster, node });
    }
    machine.mounted = volume;
    return done();
  }

  #rebuild({ instance, node }: EffectOf<'rebuild-member'>): Outcome {
    const disk = this.cloud.disks.get(this.cloud.machines.get(instance)?.mounted ?? '');
    if (disk === undefined) return { kind: 'again', because: 'the volume is not mounted' };
    if (this.service.isUp(node)) return { kind: 'refused', because: 'the member is running' };
    if (this.ring) this.ring.loseSentinel(node);
    else if (this.service.leader === null) return { kind: 'again', because: 'no leader' };
    else this.service.voters = this.service.voters.filter((name) => name !== node);
    this.service.nonVoters.delete(node);
    this.cloud.addDisk(Object.assign(disk, { applied: 0, damage: undefined, marks: {} }));
    return done();
  }

  #changeMember({ act, node }: EffectOf<'change-member'>): Outcome {
    const { service } = this;
    if (service.leader === null) return { kind: 'again', because: 'no leader' };
    if (act === 'finish') return done();
    const disk = this.cloud.disks.get(this.nodes.find(({ name }) => name === node)?.volume ?? '');
    const isBehind = !service.isUp(node) || disk?.applied !== service.index;
    if (act === 'promote' && isBehind) return { kind: 'again', because: 'the learner is behind' };
    this.sampler.checkMemberChange(act, node);
    service.voters = service.voters.filter((name) => name !== node);
    if (act === 'promote') {
      service.voters = [...service.voters, node];
      service.nonVoters.delete(node);
    } else service.nonVoters.add(node);
    if (!service.voters.includes(service.leader)) service.leader = null;
    return done();
  }

  #startService({ instance, mode }: Extract<Effect, { kind: 'start-service' }>): Outcome {
    const machine = this.cloud.machines.get(instance);
    if (machine?.state !== 'running' || machine.lost) return { kind: 'again', because: 'no SSH banner' };
    if (machine.mounted === null) return { kind: 'refused', because: 'no data directory' };
    if (machine.service === 'running') return done();
    machine.service = 'running';
    machine.mode = mode;
    this.service.started(machine);
    return done();
  }
}
