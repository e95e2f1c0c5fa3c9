/** The usage of the file systems that a member depends on. */
export interface ObservedDisks {
  readonly root?: ObservedDisk;
  /** The data volume, while it is mounted. */
  readonly data?: ObservedDisk;
}

/** The size of a file system, and the space that is available to the service. */
export interface ObservedDisk {
  readonly bytes: number;
  readonly freeBytes: number;
}
