import type { ClusterConnection } from './connection.js';

/** The `service.settings` of a cluster definition. A missing key has the service's default. */
export type ConfiguredSettings = Readonly<Record<string, unknown>>;

/** Whether settings suit the data of a running cluster. The texts are whole sentences. */
export type LimitVerdict =
  | { readonly kind: 'fits' }
  | { readonly kind: 'unknown' | 'refused'; readonly because: string }
  /** An alarm is the cluster's only problem, and these settings remove its cause. */
  | { readonly kind: 'cures'; readonly says: string };

/** The command that clears an alarm. */
export interface AlarmContext {
  readonly say: (line: string) => void;
  /** Aborts after an interrupt, or if the cluster's lease is lost. */
  readonly signal: AbortSignal;
}

/** Checks the settings that limit a service's data. One member with too low a limit can stop the whole cluster, so a canary is no protection. */
export interface DataLimits {
  /** Compares settings with the members' data. Changes nothing. */
  check(connection: ClusterConnection, settings: ConfiguredSettings): Promise<LimitVerdict>;
  /** After the verdict `cures`: raises the limit of the running members, and clears the alarm. Must be idempotent. */
  clearAlarm(
    connection: ClusterConnection,
    settings: ConfiguredSettings,
    context: AlarmContext,
  ): Promise<void>;
  /** Returns a sentence if a cluster with these settings would accept no writes after loading a snapshot of this size. */
  checkSnapshot(bytes: number, settings: ConfiguredSettings): string | null;
}
