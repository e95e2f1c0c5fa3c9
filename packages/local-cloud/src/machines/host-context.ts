import type { Engine, EngineFacts } from './engine.js';
import type { CloudEnvironment } from './environment.js';
import type { FrozenVolumes } from './frozen-volumes.js';
import type { ImageStore } from './image-store.js';
import type { MinorStore } from './minors.js';
import type { VpcNetworks } from './network-host.js';
import type { ProcessorWeights } from './processor-weights.js';
import type { SpeedLimits } from './speed-limits.js';
import type { SshRelays } from './ssh-relays.js';
import type { TrafficControl } from './traffic-control.js';

/** The state shared by the components of one cloud's Docker host. */
export interface HostContext {
  readonly cloudId: string;
  /** This cloud's private directory for volumes, snapshots and boot files. */
  readonly stateDir: string;
  readonly engine: Engine;
  readonly engineFacts: EngineFacts;
  readonly networks: VpcNetworks;
  readonly images: ImageStore;
  readonly minors: MinorStore;
  /** Public addresses by instance. They are in memory only; cleanup finds a killed cloud's rules by their comments. */
  readonly publicIps: Map<string, string>;
  readonly traffic: TrafficControl;
  readonly sshRelays: SshRelays;
  readonly speeds: SpeedLimits;
  readonly frozen: FrozenVolumes;
  readonly weights: ProcessorWeights;
  /** Listeners that are notified whenever a container stops. */
  readonly stopListeners: Set<(instanceId: string) => void>;
  /** The contents of each container's /etc/resolv.conf; '' to keep Docker's default. */
  readonly resolverLines: string;
  /** Returns the cloud settings that a VPC's instances receive at each boot. */
  environmentOf(vpcId: string): CloudEnvironment;
  /** The certificate of the endpoint at a VPC's router address. */
  certify(address: string): Promise<{ readonly cert: string }>;
}
