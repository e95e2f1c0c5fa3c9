/** The kinds of Terraform invocation. `record`: any that only reads or writes the state. */
export type TerraformWork = 'init' | 'plan' | 'apply' | 'record';

/** The timeout (ms) of each kind, after which Terraform gets SIGINT. */
export type Deadlines = Readonly<Record<TerraformWork, number>>;

/** The default timeouts of Terraform commands. They are far above any observed duration, so that only a hung Terraform exceeds them. */
export const deadlines: Deadlines = {
  // `init` downloads the provider, about 150 MB, possibly over a slow connection.
  init: 15 * 60_000,
  // `plan` refreshes every resource with about forty API calls, and the provider tries a throttled call up to 25 times.
  plan: 15 * 60_000,
  // During `apply`, the provider waits up to 20 minutes each to delete a subnet or a gateway, one after the other.
  apply: 60 * 60_000,
  // State commands read or write only a few S3 objects.
  record: 5 * 60_000,
};
