/** State that a change would lose, such as a replication slot. */
export interface StateAtRisk {
  /** The name with which an operator accepts the loss. */
  readonly name: string;
  /** Whole sentences that say what would be lost, and how to keep it. */
  readonly says: string;
  /** Present if only a conversion of the data loses it. The operator must then remove it first, and cannot just accept the loss. */
  readonly lostBy?: 'conversion';
  /** Present if only a rebuild of this node loses it. */
  readonly onlyOn?: string;
  /** Present if the members cannot tell what would be lost. `name` is then the node's. */
  readonly isUnlisted?: true;
}
