/** State that a change would lose, such as a replication slot. */
export interface StateAtRisk {
  /** The name with which an operator accepts the loss. */
  readonly name: string;
  /** Whole sentences that say what would be lost, and how to keep it. */
  readonly says: string;
  /**
   * Present if only one kind of step loses it. `conversion`: of the data; the operator must remove the state first, and cannot accept its
   * loss. `absence`: the stop of a healthy member. `start`: that of the member `onlyOn`, on its old data.
   */
  readonly lostBy?: 'absence' | 'conversion' | 'start';
  /** Present if it concerns only this node. Without `lostBy`, its rebuild loses the state. */
  readonly onlyOn?: string;
  /** Present if the members cannot tell what would be lost. `name` is then the node's. */
  readonly isUnlisted?: true;
}
