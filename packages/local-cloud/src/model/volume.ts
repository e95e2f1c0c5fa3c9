/** https://docs.aws.amazon.com/ebs/latest/userguide/ebs-describing-volumes.html#volume-state */
type VolumeState = 'creating' | 'available' | 'in-use' | 'deleting' | 'error';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_VolumeAttachment.html */
type AttachmentState = 'attaching' | 'attached' | 'detaching' | 'busy';

/** A volume's attachment to an instance. */
export interface Attachment {
  /** An internal id that distinguishes attachments of one volume, even within the same millisecond. */
  readonly id: string;
  readonly instanceId: string;
  readonly device: string;
  readonly state: AttachmentState;
  /** The attach time in milliseconds since the epoch. */
  readonly attachTime: number;
  readonly deleteOnTermination: boolean;
}

/** The local cloud's record of an EBS volume. */
export interface Volume {
  readonly id: string;
  /** A `root` volume is the machine's own root file system; only a `data` volume is a block device of its own. */
  readonly kind: 'root' | 'data';
  readonly sizeGiB: number;
  readonly type: string;
  readonly iops?: number;
  readonly throughput?: number;
  readonly encrypted: boolean;
  readonly kmsKeyId?: string;
  readonly zone: string;
  readonly snapshotId: string;
  readonly state: VolumeState;
  /** The creation time in milliseconds since the epoch. */
  readonly createTime: number;
  readonly attachment?: Attachment;
  /** The provisioned rate (MiB/s) at which the volume loads its snapshot. */
  readonly initializationRate?: number | undefined;
  /** Set while the volume loads its snapshot: the start and expected end, in milliseconds since the epoch. */
  readonly initializing?: { readonly from: number; readonly to: number } | undefined;
  /** The host's id for the saved files of a detached `root` volume. */
  readonly hostImageId?: string;
}

/** The contents of a snapshot: a volume's bytes, or the root file system of an image. */
type SnapshotContent = { readonly kind: 'volume' } | { readonly kind: 'root'; readonly hostImageId: string };

/** The local cloud's record of an EBS snapshot. */
export interface Snapshot {
  readonly id: string;
  readonly volumeId: string;
  readonly sizeGiB: number;
  readonly state: 'pending' | 'completed' | 'error';
  readonly encrypted: boolean;
  readonly kmsKeyId?: string;
  readonly description: string;
  /** The start time in milliseconds since the epoch. */
  readonly startTime: number;
  readonly content: SnapshotContent;
  /** The size of the written blocks, if the host knows it. */
  readonly fullBytes?: number | undefined;
  /** The other accounts that the snapshot is shared with. */
  readonly sharedWith?: readonly string[];
}
