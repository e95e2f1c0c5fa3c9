import type { StateAtRisk } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from './connection.js';
import type { ConfiguredSettings } from './data-limits.js';

/** One step towards the wanted settings. */
interface SettingsStep {
  readonly says: string;
  /** The node whose clients the step interrupts. Omit for any other step, which waits only for maintenance windows and alarms. */
  readonly node?: string;
  /** The state that the step would lose. */
  readonly atRisk?: readonly StateAtRisk[];
  perform(): Promise<void>;
}

/** The effects of applying settings. */
interface SettingsPlan {
  /** The pending changes, a line each. */
  readonly changes: readonly string[];
  /** Warnings, a sentence each, for example that members restart. */
  readonly cautions: readonly string[];
  /** The state that the changes would lose. */
  readonly atRisk: readonly StateAtRisk[];
}

/**
 * Settings that a running cluster stores itself, and that change without a new image. Those that are not named keep their values. They are the
 * definition's `clusterSettings`, with its `logicalSlots` under that key.
 */
export interface ClusterSettingsSupport {
  /** The invalid settings. Pure. */
  validate(settings: ConfiguredSettings): readonly { readonly key: string; readonly message: string }[];
  /** The pending changes, a line each. Rejects with `CommandFailed` if the members could not run with these settings. */
  listChanges(connection: ClusterConnection, settings: ConfiguredSettings): Promise<readonly string[]>;
  /** Replaces `listChanges` in a plan. Omit if every change restarts the members and loses nothing. */
  plan?(connection: ClusterConnection, settings: ConfiguredSettings): Promise<SettingsPlan>;
  /** The next step, or null if all members have the settings. It is called while all are healthy, and retried until it resolves. */
  findStep(connection: ClusterConnection, settings: ConfiguredSettings): Promise<SettingsStep | null>;
}
