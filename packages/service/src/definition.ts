import type { ServiceDriver, ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type { ApplicationAccess } from './access.js';
import type { AdoptionSupport } from './adoption.js';
import type { BackupSupport } from './backup.js';
import type { ClientSupport, KeyValueClient } from './client.js';
import type { ClusterConnection } from './connection.js';
import type { Finalization } from './finalization.js';
import type { Provisioning } from './provisioning.js';
import type { Rebuild } from './rebuild.js';
import type { Rotation } from './rotation.js';
import type { Workload } from './workload.js';

/** The input of a driver. */
export interface DriverInput {
  readonly connection: ClusterConnection;
  /** During a run, the rules that its plan was made with. */
  readonly rules: ServiceRules;
  /** Folder for the service's own snapshots. */
  readonly snapshots: string;
}

/**
 * Everything that Moult knows about a service. The required members are enough to plan and run an upgrade. The others are capabilities: a
 * command that needs one refuses by naming it.
 */
export interface ServiceDefinition {
  readonly contractVersion: 1;
  /** Lower-case letters, digits and dashes. It is the default cluster name, and the systemd unit of a provisioned node. */
  readonly name: string;
  /** The rules for the members that were observed. `version` applies if no member responds; it is empty if unknown. */
  rules(seen: ServiceSeen, version: string): ServiceRules;
  driver(input: DriverInput): ServiceDriver;

  /** Observes members outside a run. Omit to use the driver's `look`. */
  observer?(connection: ClusterConnection): Pick<ServiceDriver, 'look'>;
  /** Lets Moult create clusters of the service. */
  readonly provisioning?: Provisioning;
  /** Lets Moult adopt clusters that it did not create. */
  readonly adoption?: AdoptionSupport;
  /** For `renew-certificates`. `default` runs without an option; the stages of any other rotation begin with its name and a dash. */
  readonly rotations?: Readonly<Record<string, Rotation>>;
  /** For `finalize`: the step after an upgrade that rules out a rollback. */
  readonly finalization?: Finalization;
  /** For `replace`: rebuilds a member that has lost its data. */
  readonly rebuild?: Rebuild;
  /** For `access`: issues credentials to applications. */
  readonly access?: ApplicationAccess;
  /** For `backup` and `restore`. */
  readonly backup?: BackupSupport;
  /** For `connect`: configures the service's own command line. */
  readonly client?: ClientSupport;
  /** For the write probe during a run and the smoke test after `create`, which are skipped without it. */
  keyValue?(connection: ClusterConnection, node: string): Promise<KeyValueClient>;
  /** For `rehearse`. Load it with a dynamic import, so that other commands do not load its client libraries. */
  workload?(): Promise<Workload>;
}
