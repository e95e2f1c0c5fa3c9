/** A program on an application's instance that takes part in the cluster without holding data, such as a client agent in a gossip pool. */
export interface ObservedAgent {
  readonly name: string;
  /** `left`: it has shut down in order, as it also does for a reboot. `failed`: it has stopped answering. */
  readonly state: 'alive' | 'failed' | 'left';
  /** Null if it reports none. */
  readonly version: string | null;
}
