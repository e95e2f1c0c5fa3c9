/** The options for taking a backup. */
export interface BackupOptions {
  readonly keepDays?: number | undefined;
  /** A duration such as `20h`. No backup is taken if the cluster can load a more recent one. */
  readonly ifOlderThan?: string | undefined;
  /** Leaves SSH open to this machine, instead of returning it to the address that had it. */
  readonly keepSsh?: boolean | undefined;
}
