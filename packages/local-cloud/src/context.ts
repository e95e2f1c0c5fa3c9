import type { NetworkPartition } from './firewall/partitions.js';
import type { TrafficKeeper } from './firewall/keep-traffic.js';
import type { LaunchDirectory, NetworkDirectory } from './directory.js';
import type { Faults } from './faults/faults.js';
import type { NotVisibleYet } from './faults/not-visible-yet.js';
import type { PeerImages, PeerSnapshots } from './image-store/peer-images.js';
import type { ImageStore } from './image-store/store-images.js';
import type { MachineHost } from './machines/port.js';
import type { BackgroundWork } from './model/background.js';
import type { Clock } from './model/clock.js';
import type { ClientTokens } from './model/idempotency.js';
import type { LatencyProfile, Span } from './model/latency.js';
import type { Random } from './model/random.js';
import type { Store } from './model/store.js';
import type { ParamNode } from './protocol/query.js';

/** A client for moto, the control plane behind this endpoint, that returns parsed responses. */
export interface ControlPlane {
  /** Calls an EC2 action. Throws an ApiError with moto's error code on failure. */
  ec2(action: string, params: Readonly<Record<string, string>>): Promise<ParsedXml>;
}

/** Parsed XML: members by name, repeated elements as arrays, leaves as text. */
export interface ParsedXml {
  readonly [name: string]: ParsedXml | readonly ParsedXml[] | string | undefined;
}

/** Prefetches role credentials for instances, because the metadata service must respond synchronously. */
export interface RoleKeys {
  prepare(roleName: string, instanceId: string): Promise<void>;
}

/** The state and services available to an action. */
export interface Context {
  readonly accountId: string;
  readonly region: string;
  readonly store: Store;
  readonly host: MachineHost;
  readonly networks: NetworkDirectory;
  readonly launches: LaunchDirectory;
  readonly plane: ControlPlane;
  readonly roleKeys: RoleKeys;
  readonly imageStore: ImageStore;
  readonly peerImages: PeerImages;
  readonly peerSnapshots: PeerSnapshots;
  readonly traffic: TrafficKeeper;
  /** The active network partitions, by id. */
  readonly cuts: Map<string, NetworkPartition>;
  readonly tokens: ClientTokens;
  readonly work: BackgroundWork;
  readonly faults: Faults;
  readonly notVisibleYet: NotVisibleYet;
  readonly clock: Clock;
  readonly latency: LatencyProfile;
  /** The throughput (MiB/s) of a volume that is loading its snapshot. If omitted, volumes are initialized at once. */
  readonly lazyLoadMiBps?: number | undefined;
  /** Whether the cloud is strict, and whether new encrypted volumes hold random bytes. Both can change while it runs. */
  readonly mode: { strict: boolean; randomBlocks: boolean };
  /** Waits for a simulated delay from the latency profile. Returns early when the cloud stops. */
  pause(span: Span): Promise<void>;
  /** Draws how long reads miss a write to Parameter Store in a strict cloud. */
  parameterLagMs(): number;
  /** The random source for choosing private addresses. If omitted, the lowest free address is used. */
  readonly addressRandom?: Random | undefined;
  /** Returns an unused public address. */
  newPublicIp(): string;
}

/** One call of an action that the local cloud implements. */
export interface Call {
  readonly params: ParamNode;
  readonly accessKeyId: string;
}
