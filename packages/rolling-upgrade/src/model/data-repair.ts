import type { Remedy } from './problem.js';

/** The comparison with the other replicas that a node needs, because it may have missed writes. */
export interface DataRepair {
  readonly node: string;
  /**
   * `due` and `running` hold a run. `deferred`: it cannot start now, and holds nothing. `unknown`: the node's records are unread, which holds
   * a run too.
   */
  readonly state: 'deferred' | 'due' | 'running' | 'unknown';
  /** Why it is owed, and why it has not finished: a clause without a full stop. */
  readonly because: string;
  /** How an operator starts it. */
  readonly command?: Remedy['command'];
}

/** The regular data repairs of a cluster. */
export interface DataRepairSchedule {
  /** All data has been repaired since this time (ms since the epoch). Null if a node has not completed its first pass. */
  readonly lastPassAt: number | null;
}

/** Data whose deleted records return if a member is out for too long. */
export interface AbsenceLimit {
  /** The name with which an operator accepts that. */
  readonly name: string;
  readonly setting: string;
  readonly limitMs: number;
}
