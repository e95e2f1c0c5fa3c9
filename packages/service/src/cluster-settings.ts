import type { ClusterConnection } from './connection.js';
import type { ConfiguredSettings } from './data-limits.js';

/** One step towards the wanted settings. */
interface SettingsStep {
  readonly says: string;
  /** The node whose member the step restarts. Omit for any other step, which waits only for maintenance windows and alarms. */
  readonly node?: string;
  perform(): Promise<void>;
}

/** Settings that a running cluster stores itself, and that change without a new image. Those that are not named keep their values. */
export interface ClusterSettingsSupport {
  /** The invalid settings. Pure. */
  validate(settings: ConfiguredSettings): readonly { readonly key: string; readonly message: string }[];
  /** The pending changes, a line each. Rejects with `CommandFailed` if the members could not run with these settings. */
  listChanges(connection: ClusterConnection, settings: ConfiguredSettings): Promise<readonly string[]>;
  /** The next step, or null if all members have the settings. It is called while all are healthy, and retried until it resolves. */
  findStep(connection: ClusterConnection, settings: ConfiguredSettings): Promise<SettingsStep | null>;
}
