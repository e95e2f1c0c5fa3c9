import type { Image } from './image.js';
import type { Instance } from './instance.js';
import type { RootTask } from './root-task.js';
import type { LaunchConfiguration, ScalingGroup } from './scaling-group.js';
import type { Snapshot, Volume } from './volume.js';
import type { VolumeModification } from './volume-modification.js';
import { LaggingTable, type Lag } from './versioned.js';

/** A resource's tags. */
export type Tags = Readonly<Record<string, string>>;

/** An instance's tags and addresses before a change, and the time (ms) until which its metadata shows them. */
interface StaleMetadata {
  readonly until: number;
  readonly tags: Tags;
  readonly privateIps: readonly string[];
}

/** The records that the local cloud stores itself. moto stores all others. */
export interface Store {
  readonly instances: LaggingTable<Instance>;
  readonly volumes: LaggingTable<Volume>;
  readonly snapshots: LaggingTable<Snapshot>;
  readonly images: LaggingTable<Image>;
  readonly rootTasks: LaggingTable<RootTask>;
  /** The latest modification of each volume, by volume id. */
  readonly modifications: LaggingTable<VolumeModification>;
  /** Tags by resource id. They lag separately, so Describe calls may show a resource before its tags. */
  readonly tags: LaggingTable<Tags>;
  /** The outdated metadata of each instance, oldest first. */
  readonly staleMetadata: Map<string, readonly StaleMetadata[]>;
  /** The descriptions that moto drops, by resource id. */
  readonly descriptions: Map<string, string>;
  /** The Auto Scaling groups by name. */
  readonly scalingGroups: Map<string, ScalingGroup>;
  /** The launch configurations by name. */
  readonly launchConfigurations: Map<string, LaunchConfiguration>;
}

/** Creates an empty store. Describe views lag by `lag`, and tags by at least `tagLag` (ms). */
export function createStore(lag: Lag, now: () => number, tagLag: Lag = () => 0): Store {
  return {
    instances: new LaggingTable(lag, now),
    volumes: new LaggingTable(lag, now),
    snapshots: new LaggingTable(lag, now),
    images: new LaggingTable(lag, now),
    rootTasks: new LaggingTable(lag, now),
    modifications: new LaggingTable(lag, now),
    tags: new LaggingTable((id) => Math.max(lag(id), tagLag(id)), now),
    staleMetadata: new Map(),
    descriptions: new Map(),
    scalingGroups: new Map(),
    launchConfigurations: new Map(),
  };
}

/** Finds the instance that a network interface is attached to. */
export function instanceOfInterface(store: Store, eniId: string): Instance | undefined {
  return store.instances.all().find((i) => i.network.id === eniId && i.state !== 'terminated');
}

/** Returns an instance's root volume; undefined if it has none. */
export function rootOf(store: Store, instanceId: string): Volume | undefined {
  return volumesOf(store, instanceId).find(({ kind }) => kind === 'root');
}

/** The volumes attached to an instance, in whatever state the attachment is. */
export function volumesOf(store: Store, instanceId: string): Volume[] {
  return store.volumes.all().filter((volume) => volume.attachment?.instanceId === instanceId);
}
