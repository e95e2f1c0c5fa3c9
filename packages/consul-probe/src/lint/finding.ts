/**
 * A Consul setting that affects the replacement of instances. `unsafe`: an upgrade may lose a member, the quorum or the cluster. `warning`:
 * it reduces availability or security. `note`: for information.
 */
export interface Finding {
  readonly severity: 'unsafe' | 'warning' | 'note';
  readonly node: string;
  readonly setting: string;
  /** The setting's value, or `unread` if the agent does not report it. */
  readonly value: string;
  readonly because: string;
}
