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
  const app = new App({ outdir, skipValidation: false });
  const id = `${checked.environment}-${checked.cluster}`;
  new ClusterStack(app, id, checked);
  app.synth();
  return join(outdir, 'stacks', id);
}

/** Writes the Terraform configuration of an account's one-time setup, and returns the folder to run Terraform in. */
export function synthesiseAccount(spec: AccountSpec, outdir: string): string {
  const app = new App({ outdir, skipValidation: false });
  new AccountStack(app, 'setup', spec);
  app.synth();
  return join(outdir, 'stacks', 'setup');
}
