/** Something that the data needs from a node's image, and whose absence the member's health does not show. */
export interface ImageRequirement {
  /** The same on every member, such as `library $libdir/vector in database shop`. */
  readonly name: string;
  /** Why the node does not meet the requirement. Omitted if it does. */
  readonly problem?: string;
}

/** The result of testing one node's image against the data. */
export interface ImageCheck {
  readonly requirements: readonly ImageRequirement[];
  /** The checks that the operator's credentials do not permit, each with its cause. */
  readonly unproved?: readonly string[];
}

/** Each checked node's result, or the error that prevented its check. */
export type ImageChecks = ReadonlyMap<string, ImageCheck | string>;
