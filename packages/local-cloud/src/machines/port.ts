import type { Relay } from '../link/relay.js';
import type { Disturbances } from './disturb.js';
import type { TrafficPolicy } from './traffic-policy.js';
import type { Enforcement } from './traffic-self-test.js';

/**
 * The host backend that provides real containers, networks, block devices and images to the API layer.
 *
 * The API layer owns every EC2 rule (ids, states, errors, idempotency, eventual consistency). Host operations only execute: each is
 * idempotent and resolves once it has taken effect. Resources are identified only by their EC2 ids (`i-…`, `vol-…`, `ami-…`, `vpc-…`).
 */
export interface MachineHost {
  readonly networks: NetworkHost;
  readonly machines: MachineControl;
  readonly volumes: VolumeHost;
  readonly images: ImageHost;
  readonly disturb: Disturbances;
  /** Whether this host enforces the policies set with {@link MachineControl.setTraffic}. */
  readonly enforcement: Enforcement;
  /** The software that runs the instances. */
  readonly software: readonly Software[];
  /** Passes this host's new SSH connections to instances through a relay; undefined ends that. Omitted by hosts without support. */
  relaySsh?(relay: Relay | undefined): Promise<void>;
  /** Removes everything this cloud made on the host. Safe to call twice and after a crash. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The name and version of a program that a cloud depends on. */
export interface Software {
  readonly name: string;
  readonly version: string;
}

/** Manages one bridge per VPC, with a blackhole route that keeps traffic to its CIDR block on this host. */
export interface NetworkHost {
  /** Fails with `HostConflict` when the CIDR overlaps a route or bridge that the host already has. */
  create(vpcId: string, cidr: string): Promise<void>;
  remove(vpcId: string): Promise<void>;
  /** `http://<router of the VPC>:<port>`, where machines reach the cloud's endpoint; undefined when the host has none. */
  endpointForMachines(vpcId: string): string | undefined;
}

/** Everything needed to start a machine for the first time. */
export interface MachineSpec {
  readonly instanceId: string;
  readonly vpcId: string;
  readonly imageId: string;
  /** Primary private address, inside the VPC's CIDR. */
  readonly privateIp: string;
  /** The public address at which this host reaches the instance, if its subnet assigns one; in 198.18.0.0/15. */
  readonly publicIp?: string;
  /** The MAC address of the primary interface, as reported by IMDS. Default: chosen by Docker. */
  readonly macAddress?: string;
  readonly hostname: string;
  readonly vcpus: number;
  readonly memoryMiB: number;
  /** The size of /run. Default: limited only by the memory. */
  readonly runMiB?: number;
  /** Set to install the apt sources of Debian's AMI for this suite at the first boot. */
  readonly amiSourcesOf?: 'trixie' | 'bookworm' | 'bullseye';
  /** True if the root file system is an instance's earlier root rather than an image, so its machine id is kept. */
  readonly keepsMachineId?: boolean;
  /** Simulates a system that fails to boot, regardless of its files. */
  readonly failsToBoot?: boolean;
}

/** A container's state, always read from the engine and never cached. */
type MachineState = 'running' | 'stopped' | 'absent';

export interface MachineControl {
  /** Creates the container without starting it. */
  make(spec: MachineSpec): Promise<void>;
  /** Boots the container, and resolves once its init system runs. sshd may start later. */
  start(instanceId: string): Promise<void>;
  /** Shuts the container down, and kills it after the grace period in seconds (0 kills it immediately). */
  stop(instanceId: string, options: { readonly graceSeconds: number }): Promise<void>;
  reboot(instanceId: string): Promise<void>;
  /**
   * Reboots the container from another image, discarding its root file system but keeping addresses and volumes. If it does not boot, the
   * old root is restored and the error is rethrown.
   */
  replaceRoot(spec: MachineSpec): Promise<void>;
  /**
   * Stops the container and swaps its root file system without booting; addresses and volumes stay. The old files are saved as the image
   * `keepAs`, or discarded. On failure the container is stopped but unchanged. Hosts without this method fall back to {@link replaceRoot}
   * and cannot keep old roots.
   */
  changeRoot?(spec: MachineSpec, keepAs?: string): Promise<void>;
  /** Removes the machine and its root file system. */
  remove(instanceId: string): Promise<void>;
  state(instanceId: string): Promise<MachineState>;
  /** Calls back when a container stops by itself, after a guest shutdown or crash. Returns the unsubscribe function. */
  onExit(listener: (instanceId: string) => void): () => void;
  /** Calls back whenever a container stops, for any reason and however briefly. Returns the unsubscribe function. */
  onStopped(listener: (instanceId: string) => void): () => void;
  /** The console as text: boot messages and whatever the guest wrote to /dev/console, host keys included. */
  console(instanceId: string): Promise<string>;
  /**
   * Sets the private addresses routed to this instance, primary first. A removed address stops working even if the guest still has it
   * configured, and an added one works as soon as the guest configures it. Other instances and the host follow within a second.
   */
  setAddresses(instanceId: string, privateIps: readonly string[]): Promise<void>;
  /**
   * Replaces the instance's public address; undefined removes it. Fails with `HostConflict` if the address is in use or outside
   * 198.18.0.0/15.
   */
  setPublicAddress(instanceId: string, publicIp: string | undefined): Promise<void>;
  /**
   * Sets the instance's firewall policy, if {@link MachineHost.enforcement} allows. It may be called before the container exists. Until it
   * is called, only the cloud's own services are reachable.
   */
  setTraffic(instanceId: string, policy: TrafficPolicy): Promise<void>;
}

/** The content of a volume's blocks that were never written. With `random`, at least the first and last 16 MiB of new space are random. */
export type UnwrittenBlocks = 'zeros' | 'random';

/** Manages volumes as sparse files behind loop devices. They outlive their instances, but are removed with the cloud. */
export interface VolumeHost {
  create(
    volumeId: string,
    options: {
      readonly sizeGiB: number;
      readonly fromSnapshot?: string;
      readonly unwritten?: UnwrittenBlocks;
    },
  ): Promise<void>;
  remove(volumeId: string): Promise<void>;
  /** Enlarges a volume, whether attached or not. Its instance sees the new size immediately. Omitted by hosts without support. */
  grow?(volumeId: string, sizeGiB: number, unwritten?: UnwrittenBlocks): Promise<void>;
  /**
   * Makes the block device appear in the machine (running or stopped) as `device` (e.g. `/dev/xvdf`) and as
   * `/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol…`; it is there again after every restart.
   */
  attach(volumeId: string, instanceId: string, device: string): Promise<void>;
  /**
   * Detaches the device. Returns `busy` without any change if the guest has it open or mounted and `force` is false. A forced detach loses
   * unsynced writes.
   */
  detach(
    volumeId: string,
    instanceId: string,
    options: { readonly force: boolean },
  ): Promise<'detached' | 'busy'>;
  /** Point-in-time copy of the volume's bytes (reflink or sparse copy). */
  snapshot(volumeId: string, snapshotId: string): Promise<void>;
  /** The size of a snapshot's written blocks. Omitted by hosts without data. */
  snapshotBytes?(snapshotId: string): Promise<number>;
  removeSnapshot(snapshotId: string): Promise<void>;
  /** Copies a snapshot's bytes to a file that outlives the cloud; shares blocks where the file system can. */
  keepSnapshot(snapshotId: string, file: string): Promise<void>;
  /** Registers a stored file as a snapshot of this cloud. Removing the snapshot does not affect the file. */
  adoptSnapshot(snapshotId: string, file: string): Promise<void>;
}

/** The progress callback and abort signal for building a base image, which takes minutes. */
export interface BaseWatch {
  /** Receives progress messages, without a final full stop. */
  readonly tell?: ((phase: string) => void) | undefined;
  /** Aborted when the cloud stops and the base image is no longer needed. */
  readonly signal?: AbortSignal | undefined;
}

export interface ImageHost {
  /**
   * Registers a Debian base image as `imageId`, building it without a registry if none is reachable. Builds are cached by content, so
   * repeated calls are free. The defaults are bookworm and `plain`; `ami` adds the services and users of Debian's AMIs.
   */
  provideBase(
    imageId: string,
    suite?: 'trixie' | 'bookworm' | 'bullseye',
    options?: BaseWatch & { readonly kind?: 'plain' | 'ami' },
  ): Promise<{ readonly description: string }>;
  /** Captures a container's root file system as a single-layer image, which contains neither deleted files nor devices. */
  capture(imageId: string, instanceId: string): Promise<void>;
  /**
   * Saves the container's current root file system quickly, whether or not it is running. Like a disk snapshot, it may still contain
   * deleted data. Omitted by hosts without support.
   */
  freeze?(imageId: string, instanceId: string): Promise<void>;
  remove(imageId: string): Promise<void>;
  /** Stores an image's files under a name, so that they outlive this cloud until `forget` is called. Returns their digest. */
  keep(imageId: string, name: string): Promise<string>;
  /** Registers a stored image as `imageId`. Fails if it is missing or its digest differs. */
  adopt(imageId: string, kept: { readonly name: string; readonly content: string }): Promise<void>;
  /** Removes a stored image's name. Containers and clouds that use its files are unaffected. */
  forget(name: string): Promise<void>;
}

/** A requested address or network conflicts with one that the host already uses. */
export class HostConflict extends Error {
  override readonly name = 'HostConflict';
}
