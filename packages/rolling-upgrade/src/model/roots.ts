import type { ObservedVolume, ObservedVolumeSnapshot } from './observation.js';

/** The state of root volumes and of the tasks that replace them. Like all cloud reads, it is eventually consistent. */
export interface ObservedRoots {
  /** One entry for each queried instance that is visible. */
  readonly attached: readonly AttachedRoot[];
  /** The replaced root volumes that were queried and still exist. */
  readonly volumes: readonly Pick<ObservedVolume, 'id' | 'attachment'>[];
  readonly snapshots: readonly ObservedVolumeSnapshot[];
  readonly tasks: readonly ObservedRootTask[];
}

/** The root volume of an instance; null if a failed replacement has left it without one. */
interface AttachedRoot {
  readonly instance: string;
  readonly volume: string | null;
}

/**
 * A root volume replacement task. `succeeded`: the new volume is attached, though the instance may not have booted. `failed`: the old
 * volume is still attached. `failed-detached`: the instance has no root volume. EC2's `failing` and `failing-detached` map to
 * `in-progress`, because their outcome is not final. Source:
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ReplaceRootVolumeTask.html
 */
export interface ObservedRootTask {
  readonly id: string;
  readonly instance: string;
  readonly state: 'pending' | 'in-progress' | 'succeeded' | 'failed' | 'failed-detached';
}

/** The resources to observe, by id, so that an adopted cluster's resources need no tags. */
export interface RootsQuery {
  readonly instances: readonly string[];
  readonly volumes: readonly string[];
  readonly snapshots: readonly string[];
  readonly tasks: readonly string[];
}

/**
 * Moult's own record of a root volume. The image id that EC2 reports for an instance is unreliable, because it does not change when the
 * root volume is restored from a snapshot.
 */
export interface KnownRoot {
  readonly node: string;
  readonly volume: string;
  /** The image that the volume derives from, directly or through a snapshot; null if unknown. */
  readonly image: string | null;
  /** A snapshot of the volume, including the node's own files, which a rollback restores. Omitted if none was taken. */
  readonly snapshot?: string;
  /** The id of the node's member, used to detect a member that started empty under its name. Omitted if it was never observed. */
  readonly member?: string;
}
