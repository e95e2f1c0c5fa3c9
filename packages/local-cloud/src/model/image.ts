/** One device of an image. */
export interface ImageDevice {
  readonly device: string;
  readonly snapshotId: string;
  readonly sizeGiB: number;
  readonly type: string;
  readonly iops?: number;
  /** The throughput in MiB/s. */
  readonly throughput?: number;
  readonly encrypted: boolean;
  readonly deleteOnTermination: boolean;
}

/** The local cloud's record of an AMI. */
export interface Image {
  readonly id: string;
  readonly name: string;
  readonly description: string;
  readonly state: 'pending' | 'available' | 'failed' | 'deregistered';
  readonly stateReason?: string;
  /** `amazon` for plain base images, `debian` for AMI-like ones, and `self` for images created in this cloud. */
  readonly owner: 'amazon' | 'debian' | 'self';
  /** The host's id for the root file system, which several images may share. */
  readonly hostImageId: string;
  readonly architecture: string;
  readonly rootDeviceName: string;
  readonly devices: readonly ImageDevice[];
  readonly imdsSupport?: 'v2.0';
  /** Whether the image supports the Elastic Network Adapter. It is only recorded and has no effect locally. */
  readonly enaSupport: boolean;
  readonly sriovNetSupport?: 'simple';
  readonly bootMode: string;
  readonly sourceInstanceId?: string;
  /** The other accounts that the image is shared with. */
  readonly sharedWith?: readonly string[];
  /** The creation time in milliseconds since the epoch. */
  readonly createdAt: number;
}
