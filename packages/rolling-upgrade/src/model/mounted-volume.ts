/** The data volume that an instance has mounted. */
export interface MountedVolume {
  readonly kind: 'mounted';
  readonly cluster: string;
  readonly node: string;
  /** Present if the data is owned by a different user id than the service's user has on this instance. */
  readonly data?: 'of-another-user';
  /** Present if the service is not running and its data directory has no file. */
  readonly empty?: true;
  /** Present if reading the volume fails. Its identity and content are then unknown. */
  readonly unreadable?: true;
  /** Present if the volume has stalled. Its content is then unknown. */
  readonly stall?: VolumeStall;
}

/** A data volume on which a write has not finished. */
export interface VolumeStall {
  readonly seconds: number;
  /** The node's last decision about fencing its member. Omitted if its image has no fence. */
  readonly fence?:
    | { readonly kind: 'due' | 'fenced' | 'follower' }
    | { readonly kind: 'blocked'; readonly because: string };
}
