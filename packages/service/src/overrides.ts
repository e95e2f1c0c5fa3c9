import type { ClusterConnection } from './connection.js';
import type { ConfiguredSettings } from './data-limits.js';

/** The settings of a cluster's definition. */
export interface DefinedSettings {
  /** Its `service.settings`. */
  readonly service: ConfiguredSettings;
  /** Its `clusterSettings`. */
  readonly cluster: ConfiguredSettings;
}

/** A value inside the running service that takes precedence over a different one of the definition or its image. */
export interface SettingOverride {
  readonly setting: string;
  /** Null if the service does not reveal it. Moult shows neither value if it may be a secret. */
  readonly value: string | null;
  /** The value of the definition or its image. */
  readonly configured: string;
  /** A sentence that says how the override ends. It must not contain a value. */
  readonly remedy?: string;
}

/** One way to reconfigure a running service. Moult reports its overrides, and reading them changes nothing. */
export interface OverrideSource {
  /** Completes the sentence "The setting is overridden by …", such as `ALTER SYSTEM`. */
  readonly name: string;
  /** `cluster`: all members have the same values, so one of them is queried. */
  readonly scope: 'cluster' | 'member';
  /** Set if `apply` stores the definition's value again, so that `plan` already lists a difference as a change. */
  readonly isPlanned?: true;
  /** Whether it can override anything in these settings or their image. Pure. Omit if it always can. */
  canOverride?(settings: DefinedSettings): boolean;
  /**
   * Queries one member, and changes nothing. Resolves with null if this member has no such values, for example because of its role. Rejects
   * if they are unknown.
   */
  read(
    connection: ClusterConnection,
    node: string,
    settings: DefinedSettings,
  ): Promise<readonly SettingOverride[] | null>;
}
