import type { ObservedInstance, ObservedVolume, ObservedVolumeSnapshot } from '../model/observation.js';

/** A simulated root volume: its image, and the files that exist only on this node. */
export interface Root {
  readonly id: string;
  readonly image: string;
  readonly files: readonly string[];
  /** Present if the service has run with its data directory on this root volume instead of the data volume. */
  readonly startedEmpty?: true;
}

/** The true state of a simulated instance, which cloud reads may lag behind. */
export interface Machine {
  readonly id: string;
  readonly node: string;
  readonly zone: string;
  /** The image id that the cloud reports. The image that actually runs is the root volume's. */
  image: string;
  /** Null after a root volume replacement that failed midway. */
  root: Root | null;
  readonly templateVersion: number;
  readonly token: string;
  state: ObservedInstance['state'];
  service: 'running' | 'stopped';
  mode: 'form' | 'rejoin';
  /** The mounted data volume, if any. */
  mounted: string | null;
  addresses: Set<string>;
  deletes: readonly string[];
  /** Unreachable because of an injected fault. */
  lost: boolean;
  /** Present if the service fails at every start on this instance, as after a wrong edit on its root disk. */
  isCrashing?: boolean;
  /** Rebooting, and therefore unreachable. */
  booting: boolean;
  /** Whether the instance's member has written to the data volume since the root volume was attached. */
  wroteData?: boolean;
}

/** The true state of a simulated data volume, including the service's data. */
export interface Disk {
  readonly id: string;
  readonly zone: string;
  attachment: ObservedVolume['attachment'];
  history: ObservedVolume['history'];
  identity: { readonly cluster: string; readonly node: string } | null;
  /** The index of the last Raft entry on the volume. */
  applied: number;
  /** The values of the volume's tags, other than `history`. */
  marks?: Pick<ObservedVolume, 'founding' | 'restored' | 'version'>;
  /**
   * `empty`: the member's files are gone. `stale`: they lack writes that the member has acknowledged. `outdated`: the others no longer
   * have the log that the member needs.
   */
  damage?: 'empty' | 'outdated' | 'stale' | undefined;
}

/** A snapshot of a disk. */
export type DiskSnapshot = ObservedVolumeSnapshot;
