/** The kinds of Terraform invocation. `record`: any that only reads or writes the state. */
export type TerraformWork = 'init' | 'plan' | 'apply' | 'record';

/** The timeout (ms) of each kind, after which Terraform gets SIGINT. */
export type Deadlines = Readonly<Record<TerraformWork, number>>;

/** Far above any observed duration, so that only a hung Terraform exceeds them, and the operator learns of it in time. */
export const deadlines: Deadlines = {
  // Downloads the provider, about 150 MB, possibly over a slow connection.
  init: 15 * 60_000,
  // Refreshes every resource: forty calls, and the provider tries a throttled one up to 25 times.
  plan: 15 * 60_000,
  // The provider waits up to 20 minutes for the deletion of a subnet or a gateway, and deletes them in sequence.
  apply: 60 * 60_000,
  // Reads or writes a few S3 objects; migrating a state touches two.
  record: 5 * 60_000,
};
