/** Why a member is not healthy. The kind decides the advice. Later versions may add kinds. */
export type ProblemKind =
  /** It is starting, or behind the others. Waiting can help. */
  | 'catching-up'
  /** It has no leader, or reaches too few of its peers. */
  | 'no-quorum'
  /** A lock, an alarm or a leftover file blocks it until an operator acts. */
  | 'blocked'
  /** Its data volume is full. */
  | 'disk-full'
  /** Writes to its data volume do not finish. */
  | 'volume-stalled'
  /** The service says that its files are corrupt. Never report this for a timeout or an I/O error. */
  | 'damaged-data'
  /** Its data is intact, but it can no longer rejoin with it. */
  | 'stale-data'
  /** The service rejects its configuration. */
  | 'bad-setting'
  /** The service says that another version wrote the data. */
  | 'wrong-version'
  /** The instance has a fault, such as a full root disk. */
  | 'machine-fault'
  /** The service keeps failing, for an unknown cause. */
  | 'crashing'
  /** The service is not running, and is not being restarted. */
  | 'stopped'
  /** It rejects Moult's login. */
  | 'access-denied'
  /** Its answer lacks a value that the service's description needs. It may still serve clients. */
  | 'unfit-answer'
  /** It does not answer Moult, and may still serve clients. */
  | 'unreachable'
  | 'unknown';

/** One reason why a member is not healthy. */
export interface MemberProblem {
  readonly kind: ProblemKind;
  /** A clause without a full stop, such as `it is 15 s behind`. It must contain neither secrets nor users' data. */
  readonly message: string;
  /** Omit if the kind says enough. */
  readonly remedy?: Remedy;
  /** Set if only a companion of the service has the problem, such as its lock server. The member's own data may then be the newest. */
  readonly sparesData?: true;
  /** How often a service that keeps failing has been restarted. Omit if that is unknown. */
  readonly restarts?: number;
}

/** The step with which an operator cures a problem. Moult prints it, and never takes it. */
export interface Remedy {
  /** Whole sentences, including what to check first. */
  readonly instruction: string;
  /** A command line for `moult ssh` on the member's node, or for `moult connect`. It is printed only for clusters that Moult has created. */
  readonly command?: { readonly via: 'ssh' | 'connect'; readonly words: readonly string[] };
}

/** A path of a service's description that has no value on any member. */
export interface MissingPath {
  readonly because: string;
  /** The wait that cannot end without its value. */
  readonly blocks: 'catch-up' | 'marker' | 'start' | 'stop';
}
