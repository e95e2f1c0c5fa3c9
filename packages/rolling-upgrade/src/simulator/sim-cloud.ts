import type { ObservedCloud, ObservedGuest, ObservedInstance, ObservedVolume } from '../model/observation.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { Call } from '../perform/call.js';
import type { EffectOf } from '../perform/ports.js';
import type { Disk, DiskSnapshot, Machine } from './machine.js';
import type { Prng } from './prng.js';
import type { Profile } from './profile.js';
import { EventualTable } from './eventual-table.js';
import type { Timeline } from './timeline.js';

type GuestAnswer = Extract<ObservedGuest['answer'], { readonly kind: 'answered' }>;

/** The dependencies of a simulated cloud. */
export interface CloudParts {
  readonly time: Timeline;
  readonly random: Prng;
  readonly profile: Profile;
}

/** A simulated cloud with instances, volumes and addresses, which enforces the same preconditions as EC2. */
export class SimCloud {
  readonly machines: Map<string, Machine> = new Map<string, Machine>();
  readonly disks: Map<string, Disk> = new Map<string, Disk>();
  readonly snapshots: DiskSnapshot[] = [];
  /** Images whose self-test fails. */
  readonly badImages: Set<string> = new Set<string>();
  /** Images whose service is in a restart loop. */
  readonly crashingImages: Set<string> = new Set<string>();
  /** How many of the next launches fail for lack of capacity. */
  shortOfCapacity = 0;
  /** How many of the next instances terminate right after their launch. */
  stillborn = 0;
  readonly #parts: CloudParts;
  readonly #visibleInstances: EventualTable<ObservedInstance>;
  readonly #visibleVolumes: EventualTable<ObservedVolume>;
  readonly #visibleSnapshots: EventualTable<DiskSnapshot>;
  readonly #byToken = new Map<string, Machine>();
  readonly #snapshotsByToken = new Map<string, DiskSnapshot>();
  readonly #holder = new Map<string, Machine>();

  constructor(parts: CloudParts) {
    this.#parts = parts;
    const { staleMs } = parts.profile;
    this.#visibleInstances = new EventualTable(staleMs);
    this.#visibleVolumes = new EventualTable(staleMs);
    this.#visibleSnapshots = new EventualTable(staleMs);
  }

  addDisk(disk: Disk): void {
    this.disks.set(disk.id, disk);
    this.#show(disk);
  }

  deleteDisk(id: string): void {
    this.disks.delete(id);
    this.#visibleVolumes.write(id, null, this.#parts.time.now);
  }

  launch(effect: EffectOf<'launch'>, call: Pick<Call, 'token'>): Outcome {
    const known = this.#byToken.get(call.token);
    // As on EC2, a repeated idempotency token returns the same instance, even a terminated one.
    if (known !== undefined) return done({ instance: known.id });
    if (this.shortOfCapacity > 0) {
      this.shortOfCapacity -= 1;
      return { kind: 'again', because: 'InsufficientInstanceCapacity' };
    }
    const id = `i-${String(this.machines.size + 1).padStart(3, '0')}`;
    const machine: Machine = {
      id,
      root: { id: `vol-root-of-${id}`, image: effect.image, files: [] },
      node: effect.node,
      zone: effect.zone,
      image: effect.image,
      templateVersion: effect.templateVersion,
      token: call.token,
      state: 'pending',
      service: 'stopped',
      mode: 'rejoin',
      mounted: null,
      addresses: new Set(),
      deletes: [],
      lost: false,
      booting: false,
    };
    this.machines.set(machine.id, machine);
    this.#byToken.set(call.token, machine);
    this.show(machine);
    const dies = this.stillborn > 0;
    if (dies) this.stillborn -= 1;
    this.#schedule(
      this.#parts.profile.bootMs,
      () => machine.state === 'pending' && this.#set(machine, dies ? 'terminated' : 'running'),
    );
    return done({ instance: machine.id });
  }

  stop({ instance }: EffectOf<'stop-instance'>): Outcome {
    const machine = this.machines.get(instance);
    if (machine === undefined) return { kind: 'again', because: 'InvalidInstanceID.NotFound' };
    if (machine.state !== 'running') return done();
    this.#set(machine, 'stopping');
    this.#schedule(this.#parts.profile.stopMs, () => {
      if (machine.state === 'stopping') this.#shutDown(machine, 'stopped');
    });
    return done();
  }

  terminate({ instance }: EffectOf<'terminate'>): Outcome {
    const machine = this.machines.get(instance);
    if (machine === undefined) return { kind: 'again', because: 'InvalidInstanceID.NotFound' };
    if (machine.state === 'terminated' || machine.state === 'shutting-down') return done();
    this.end(machine);
    return done();
  }

  /** Terminates an instance. It can write until it is gone; then its addresses are released, and its volumes detached or deleted. */
  end(machine: Machine): void {
    this.#set(machine, 'shutting-down');
    this.#schedule(this.#parts.profile.stopMs, () => {
      this.#shutDown(machine, 'terminated');
      machine.addresses.clear();
      for (const disk of this.disks.values()) {
        if (disk.attachment.kind === 'free' || disk.attachment.instance !== machine.id) continue;
        if (machine.deletes.includes(disk.id)) this.disks.delete(disk.id);
        this.#attach(disk, { kind: 'free' });
      }
    });
  }

  #shutDown(machine: Machine, state: 'stopped' | 'terminated'): void {
    machine.service = 'stopped';
    machine.mounted = null;
    this.#set(machine, state);
  }

  detach({ volume, instance }: EffectOf<'detach-volume'>): Outcome {
    const disk = this.disks.get(volume);
    if (disk === undefined) return { kind: 'refused', because: 'InvalidVolume.NotFound' };
    if (disk.attachment.kind === 'free' || disk.attachment.instance !== instance) return done();
    const machine = this.machines.get(instance);
    // As on EC2, detaching a mounted volume succeeds, but the volume stays busy.
    if (machine?.mounted === volume) return done();
    this.#attach(disk, { kind: 'detaching', instance });
    this.#schedule(
      this.#parts.profile.attachMs,
      () => disk.attachment.kind === 'detaching' && this.#attach(disk, { kind: 'free' }),
    );
    return done();
  }

  attach({ volume, instance }: EffectOf<'attach-volume'>): Outcome {
    const disk = this.disks.get(volume);
    const machine = this.machines.get(instance);
    if (disk === undefined || machine === undefined) return { kind: 'again', because: 'NotFound' };
    if (disk.attachment.kind !== 'free') {
      return disk.attachment.instance === instance ? done() : { kind: 'again', because: 'VolumeInUse' };
    }
    if (disk.zone !== machine.zone) return { kind: 'refused', because: 'InvalidVolume.ZoneMismatch' };
    if (machine.state !== 'running' && machine.state !== 'stopped')
      return { kind: 'again', because: 'IncorrectState' };
    this.#attach(disk, { kind: 'attaching', instance });
    this.#schedule(
      this.#parts.profile.attachMs,
      () => disk.attachment.kind === 'attaching' && this.#attach(disk, { kind: 'attached', instance }),
    );
    return done();
  }

  snapshot({ volume, plan }: EffectOf<'snapshot-volume'>, { token }: Pick<Call, 'token'>): Outcome {
    const known = this.#snapshotsByToken.get(token);
    if (known !== undefined) return done({ snapshot: known.id });
    const id = `snap-${String(this.snapshots.length + 1).padStart(3, '0')}`;
    const snapshot: DiskSnapshot = { id, volume, plan, state: 'pending' };
    this.snapshots.push(snapshot);
    this.#snapshotsByToken.set(token, snapshot);
    this.#visibleSnapshots.write(id, snapshot, this.#parts.time.now);
    return done({ snapshot: id });
  }

  moveAddress({ address, instance }: EffectOf<'move-address'>): Outcome {
    const machine = this.machines.get(instance);
    if (machine?.state !== 'running') return { kind: 'again', because: 'IncorrectInstanceState' };
    const before = this.#holder.get(address);
    if (before === machine) return done();
    before?.addresses.delete(address);
    this.#holder.set(address, machine);
    this.#schedule(
      this.#parts.profile.addressMs,
      () => this.#holder.get(address) === machine && machine.addresses.add(address),
    );
    return done();
  }

  /** Returns only the requested resources, possibly stale. */
  look(volumes: readonly string[], nodes?: readonly string[]): ObservedCloud {
    const { time, random } = this.#parts;
    const wanted = new Set(volumes);
    const instances = this.#visibleInstances.read(time.now, random);
    return {
      instances: nodes === undefined ? instances : instances.filter(({ node }) => nodes.includes(node)),
      volumes: this.#visibleVolumes.read(time.now, random).filter((one) => wanted.has(one.id)),
      snapshots: this.#visibleSnapshots.read(time.now, random).filter((one) => wanted.has(one.volume)),
      credentialsEnd: 'never',
    };
  }

  guest(id: string): ObservedGuest {
    const at = this.#parts.time.now;
    const machine = this.machines.get(id);
    if (machine?.state !== 'running' || machine.lost || machine.booting)
      return { instance: id, at, answer: { kind: 'silent', because: 'no SSH banner' } };
    return {
      instance: id,
      at,
      answer: {
        kind: 'answered',
        imageTest: this.badImages.has(machine.image) ? 'failed' : 'passed',
        service: machine.service,
        ...(this.crashes(machine) ? { crash: { kind: 'failed', log: 'no configuration file' } } : {}),
        volume: this.#mounted(machine),
        addresses: [...machine.addresses],
        ...dataAndRoot(machine),
      },
    };
  }

  /** Whether the machine's service is in a restart loop. */
  crashes({ service, root, mounted, isCrashing = false }: Machine): boolean {
    const isEmpty = this.disks.get(mounted ?? '')?.damage === 'empty';
    return service === 'running' && (isEmpty || isCrashing || this.crashingImages.has(root?.image ?? ''));
  }

  #mounted({ mounted }: Machine): GuestAnswer['volume'] {
    if (mounted === null) return { kind: 'unmounted' };
    const { identity, damage } = this.disks.get(mounted) ?? {};
    const { cluster = '', node = '' } = identity ?? {};
    return { kind: 'mounted', cluster, node, ...(damage === 'empty' ? { empty: true } : {}) };
  }

  /** Publishes an instance's change to the eventually consistent listing. */
  show(machine: Machine): void {
    const { id, node, image, templateVersion, zone, state, deletes } = machine;
    const row: ObservedInstance = {
      id,
      node,
      image,
      templateVersion,
      zone,
      state,
      deletesOnTermination: deletes,
    };
    this.#visibleInstances.write(id, row, this.#parts.time.now);
  }

  /** Publishes a volume's change to the eventually consistent listing. */
  #show({ id, zone, attachment, history, marks }: Disk): void {
    this.#visibleVolumes.write(id, { id, zone, attachment, history, ...marks }, this.#parts.time.now);
  }

  initialise(disk: Disk, identity: NonNullable<Disk['identity']>): void {
    disk.history = 'initialised';
    disk.identity = identity;
    this.#show(disk);
  }

  #attach(disk: Disk, attachment: Disk['attachment']): void {
    disk.attachment = attachment;
    this.#show(disk);
  }

  #set(machine: Machine, state: Machine['state']): void {
    machine.state = state;
    this.show(machine);
  }

  #schedule(ms: number, run: () => unknown): void {
    this.#parts.time.in(ms * (0.75 + 0.5 * this.#parts.random()), () => {
      run();
    });
  }
}

/** The instance's report of its root volume and of where its data is, which is the root volume while nothing is mounted. */
function dataAndRoot({ root, mounted, wroteData }: Machine): Partial<GuestAnswer> {
  if (root === null) return {};
  const emptyStart = root.startedEmpty === true ? { emptyStart: 'the service started without its data' } : {};
  const dataWritten = wroteData === true ? 'yes' : 'no';
  return {
    root: root.id,
    dataOn: mounted ?? root.id,
    ...emptyStart,
    ...(mounted === null ? {} : { dataWritten }),
  };
}
