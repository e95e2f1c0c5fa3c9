import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ApplicationAccess } from './access.js';
import type { AdoptionSupport } from './adoption.js';
import type { BackupSupport } from './backup.js';
import type { ClientSupport, KeyValueClient, MarkerWrites } from './client.js';
import type { ClusterConnection } from './connection.js';
import type { SnapshotKey } from './encryption.js';
import type { Finalization } from './finalization.js';
import type { OverrideSource } from './overrides.js';
import type { Provisioning } from './provisioning.js';
import type { Rebuild } from './rebuild.js';
import type { Resize } from './resize.js';
import type { Rotation } from './rotation.js';
import type { ScriptedWorkload, Workload } from './workload.js';

/** The input of a driver. */
export interface DriverInput {
  readonly connection: ClusterConnection;
  /** The service's rules. During a run, they are the ones that its plan was made with. */
  readonly rules: ServiceRules;
  /** Folder for the service's own snapshots. */
  readonly snapshots: string;
  /** Returns the key with which the driver must encrypt those snapshots. Absent outside a run. */
  readonly snapshotKey?: (() => Promise<SnapshotKey>) | undefined;
  /** Whether a leadership transfer may lose the state of this name, once the driver has tried to keep it. Default: it may lose none. */
  readonly acceptsLoss?: ((name: string) => boolean) | undefined;
  /** The names of the data whose deleted records may return when a member starts. */
  readonly acceptedRevivals?: readonly string[] | undefined;
}

/**
 * Everything that Moult knows about a service. The required properties are enough to plan and run an upgrade. The optional ones are
 * capabilities: a command that needs a missing one fails and names it.
 */
export interface ServiceDefinition {
  readonly contractVersion: 1;
  /**
   * The service's name, in lower-case letters, digits and dashes. It is also the default cluster name, and the systemd unit of a
   * provisioned node.
   */
  readonly name: string;
  /**
   * Returns the upgrade rules for the observed members. `version` is the service version to assume if no member responds; it is empty if
   * unknown.
   */
  rules(seen: ObservedService, version: string): ServiceRules;
  driver(input: DriverInput): ServiceDriver;

  /** The service's terms for the leader and a follower in the output, such as `primary` and `standby`. */
  readonly roleNames?: { readonly leader: string; readonly follower: string };
  /** Why the service lacks a capability, by its name: a sentence without a full stop, for the refusal. */
  readonly whyMissing?: Readonly<Record<string, string>>;
  /**
   * If this version is known to damage data: how it does, without a full stop, and a version to use instead. Production is neither created
   * on it nor upgraded to it.
   */
  findDataDamage?(version: string): { readonly because: string; readonly instead: string } | undefined;
  /** Observes members outside a run. Omit to use the driver's `look`. */
  observer?(
    connection: ClusterConnection,
    acceptedRevivals?: DriverInput['acceptedRevivals'],
  ): Pick<ServiceDriver, 'look'>;
  /** Lets Moult create clusters of the service. */
  readonly provisioning?: Provisioning;
  /** Lets Moult adopt clusters that it did not create. */
  readonly adoption?: AdoptionSupport;
  /**
   * The secret rotations of `renew-certificates`, by name. `default` runs if no option is given; the stage names of any other rotation
   * begin with its name and a dash.
   */
  readonly rotations?: Readonly<Record<string, Rotation>>;
  /** For `finalize`: the step after an upgrade that rules out a rollback. */
  readonly finalization?: Finalization;
  /** For `replace`: rebuilds a member that has lost its data. */
  readonly rebuild?: Rebuild;
  /** For each plan, a warning that names the settings of single members which it does not keep. `resize` concerns added members. */
  readonly lostSettings?: Readonly<Partial<Record<'rebuild' | 'resize' | 'restore', string>>>;
  /** For `status` and `plan`: the ways in which a running member can override the settings of a definition. Omit if there is none. */
  readonly overrides?: readonly OverrideSource[];
  /** Omit if the number of nodes cannot change. */
  readonly resize?: Resize;
  /** For `access`: issues credentials to applications. */
  readonly access?: ApplicationAccess;
  /** Lets Moult back up and restore the service's clusters. */
  readonly backup?: BackupSupport;
  /** For `connect`: configures the service's CLI. */
  readonly client?: ClientSupport;
  /** Opens a key-value client for the test writes during a run and after `create`. If omitted, those writes are skipped. */
  keyValue?(connection: ClusterConnection, node: string): Promise<KeyValueClient>;
  /** The test writes during a run of an adopted cluster, for a service without `keyValue`. `plan` is the hash of the run's plan. */
  markerWrites?(connection: ClusterConnection, plan: string): MarkerWrites;
  /** Returns the client workload for `rehearse`. Load it with a dynamic import, so that other commands do not load its client libraries. */
  workload?(): Promise<Workload>;
  /** For `rehearse`, instead of `workload`: clients that are scripts. */
  readonly scriptedWorkload?: ScriptedWorkload;
}
