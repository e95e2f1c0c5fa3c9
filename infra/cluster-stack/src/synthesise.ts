import { join } from 'node:path';
import { App } from 'cdktf';
import { type AccountSpec, AccountStack } from './account-stack.js';
import { type ClusterSpec, clusterSpecSchema } from './cluster-spec.js';
import { ClusterStack } from './cluster-stack.js';

/**
 * Writes a cluster's Terraform configuration below `outdir`, and returns the folder to run Terraform in.
 * @throws {z.ZodError} if the spec is invalid. Each issue names its field.
 */
export function synthesiseCluster(spec: ClusterSpec, outdir: string): string {
  const checked = clusterSpecSchema.parse(spec);
  const app = newApp(outdir);
  const id = `${checked.environment}-${checked.cluster}`;
  new ClusterStack(app, id, checked);
  app.synth();
  return join(outdir, 'stacks', id);
}

/** Writes the Terraform configuration of an account's one-time setup, and returns the folder to run Terraform in. */
export function synthesiseAccount(spec: AccountSpec, outdir: string): string {
  const app = newApp(outdir);
  new AccountStack(app, 'setup', spec);
  app.synth();
  return join(outdir, 'stacks', 'setup');
}

/**
 * cdktf's validation is skipped, because for a stack that imports a resource it runs the `terraform` on the PATH, which may not be the one
 * that Moult uses. Moult checks the version itself, and Terraform reports a missing provider.
 */
function newApp(outdir: string): App {
  return new App({ outdir, skipValidation: true });
}
