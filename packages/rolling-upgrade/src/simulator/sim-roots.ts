import type { ObservedVolumeSnapshot } from '../model/observation.js';
import type { RootsQuery, ObservedRoots, ObservedRootTask } from '../model/roots.js';
import type { Call } from '../perform/call.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { EffectOf } from '../perform/ports.js';
import type { Machine, Root } from './machine.js';
import { EventualTable } from './eventual-table.js';
import type { CloudParts, SimCloud } from './sim-cloud.js';

/** How a root volume replacement task fails. With `mute`, the task succeeds but the instance never responds. */
export type TaskEnd = 'failed' | 'failed-detached' | 'mute';

interface RootSnapshot {
  readonly content: Pick<Root, 'image' | 'files'>;
  readonly token: string;
  row: ObservedVolumeSnapshot;
}

/** Callbacks for the reboot of an instance during a root volume replacement. */
export interface Reboots {
  down(machine: Machine): void;
  up(machine: Machine): void;
}

/** Simulates EC2's root volumes, their snapshots and their replacement tasks. */
export class SimRoots {
  /** The failures of the next tasks, in order. Later tasks succeed. */
  readonly ends: TaskEnd[] = [];
  /** How many of the next snapshots fail. */
  badSnapshots = 0;
  /** How long a snapshot stays pending (ms); null: as long as a boot takes. */
  snapshotMs: number | null = null;
  /** The root volume replacement tasks that were started, by idempotency token. */
  readonly tasks: Map<string, ObservedRootTask> = new Map<string, ObservedRootTask>();
  /** The image of each started task's new root volume. */
  readonly madeOf: string[] = [];
  /** The replaced root volumes that have not been deleted. */
  readonly free: Map<string, Root> = new Map<string, Root>();
  readonly #snapshots = new Map<string, RootSnapshot>();
  readonly #cloud: SimCloud;
  readonly #parts: CloudParts;
  readonly #reboots: Reboots;
  readonly #visibleTasks: EventualTable<ObservedRootTask>;
  #made = 0;

  constructor(cloud: SimCloud, parts: CloudParts, reboots: Reboots) {
    this.#cloud = cloud;
    this.#parts = parts;
    this.#reboots = reboots;
    this.#visibleTasks = new EventualTable(parts.profile.staleMs);
  }

  look({ instances, volumes, snapshots, tasks }: RootsQuery): ObservedRoots {
    const { time, random } = this.#parts;
    const machines = [...this.#cloud.machines.values()];
    return {
      attached: machines
        .filter(({ id }) => instances.includes(id))
        .map(({ id, root }) => ({ instance: id, volume: root?.id ?? null })),
      volumes: volumes.flatMap((id): ObservedRoots['volumes'] => {
        const holder = machines.find(({ root }) => root?.id === id);
        if (holder !== undefined) return [{ id, attachment: { kind: 'attached', instance: holder.id } }];
        return this.free.has(id) ? [{ id, attachment: { kind: 'free' } }] : [];
      }),
      snapshots: snapshots.flatMap((id) => this.#snapshots.get(id)?.row ?? []),
      tasks: this.#visibleTasks.read(time.now, random).filter(({ id }) => tasks.includes(id)),
    };
  }

  snapshot({ volume, plan }: EffectOf<'snapshot-root'>, { token }: Pick<Call, 'token'>): Outcome {
    const known = [...this.#snapshots.values()].find((one) => one.token === token);
    if (known !== undefined) return done({ snapshot: known.row.id });
    const root = this.#find(volume);
    if (root === undefined) return { kind: 'refused', because: 'InvalidVolume.NotFound' };
    const id = `snap-root-${String(this.#snapshots.size + 1)}`;
    const content = { image: root.image, files: root.files };
    const taken: RootSnapshot = { content, token, row: { id, volume, plan, state: 'pending' } };
    this.#snapshots.set(id, taken);
    const state = this.badSnapshots > 0 ? 'error' : 'completed';
    this.badSnapshots = Math.max(0, this.badSnapshots - 1);
    this.#schedule(
      this.snapshotMs ?? this.#parts.profile.bootMs,
      () => (taken.row = { ...taken.row, state }),
    );
    return done({ snapshot: id });
  }

  replace(effect: EffectOf<'replace-root'>, { token }: Pick<Call, 'token'>): Outcome {
    const known = this.tasks.get(token);
    if (known !== undefined) return done({ task: known.id });
    const machine = this.#cloud.machines.get(effect.instance);
    if (machine?.state !== 'running') return { kind: 'again', because: 'IncorrectInstanceState' };
    const content = this.#contentOf(effect.by);
    if (content === null) return { kind: 'refused', because: 'the source is not available' };
    const id = `task-${String(this.tasks.size + 1)}`;
    const end = this.ends.shift();
    this.madeOf.push(content.image);
    const tell = (state: ObservedRootTask['state']): void => {
      const task = { id, instance: machine.id, state };
      this.tasks.set(token, task);
      this.#visibleTasks.write(id, task, this.#parts.time.now);
    };
    tell('pending');
    this.#schedule(this.#parts.profile.attachMs, () => {
      tell('in-progress');
      this.#reboots.down(machine);
      this.#schedule(this.#parts.profile.attachMs, () => {
        this.#attach(machine, end, effect, content);
        tell(end === undefined || end === 'mute' ? 'succeeded' : end);
      });
    });
    return done({ task: id });
  }

  remove({ volume }: EffectOf<'remove-root'>): Outcome {
    const isAttached = [...this.#cloud.machines.values()].some(({ root }) => root?.id === volume);
    if (isAttached) return { kind: 'refused', because: 'VolumeInUse' };
    this.free.delete(volume);
    return done();
  }

  #attach(
    machine: Machine,
    end: TaskEnd | undefined,
    { by }: EffectOf<'replace-root'>,
    content: RootSnapshot['content'],
  ): void {
    if (end !== 'failed') {
      if (machine.root !== null) this.free.set(machine.root.id, machine.root);
      this.#made += 1;
      machine.wroteData = false;
      const id = by.kind === 'volume' ? by.volume : `vol-root-${String(this.#made)}`;
      machine.root = end === 'failed-detached' ? null : { id, ...content };
      if (machine.root !== null) this.free.delete(id);
      // As on EC2, the reported image id changes only if the source is an image.
      if (by.kind === 'image' && machine.root !== null) machine.image = by.image;
      this.#cloud.show(machine);
    }
    if (machine.root === null || end === 'mute') return;
    this.#schedule(this.#parts.profile.bootMs, () => {
      this.#reboots.up(machine);
    });
  }

  #contentOf(by: EffectOf<'replace-root'>['by']): RootSnapshot['content'] | null {
    if (by.kind === 'image') return { image: by.image, files: [] };
    if (by.kind === 'volume') return this.free.get(by.volume) ?? null;
    const known = this.#snapshots.get(by.snapshot);
    return known?.row.state === 'completed' ? known.content : null;
  }

  #find(volume: string): Root | undefined {
    const attached = [...this.#cloud.machines.values()].map(({ root }) => root);
    return attached.find((root) => root?.id === volume) ?? this.free.get(volume);
  }

  #schedule(ms: number, run: () => void): void {
    this.#parts.time.in(ms * (0.75 + 0.5 * this.#parts.random()), run);
  }
}
