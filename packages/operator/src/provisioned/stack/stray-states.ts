import type { S3Client } from '@aws-sdk/client-s3';
import { listObjects } from '@moult/aws/internal';
import { readStackState, type StackState } from '../session/stack-state.js';

/** A state of the cluster's stack in a Terraform workspace that Moult does not use. */
export interface StrayState {
  readonly key: string;
  readonly workspace: string;
}

/** Where Terraform's S3 backend keeps the states of all workspaces but the default one (`workspace_key_prefix`). */
const workspaces = 'env:/';

/**
 * Finds the cluster's states in other Terraform workspaces. Earlier Moult versions created one if `TF_WORKSPACE` was set, along with an
 * unused second network and data volumes. `cluster` is null for a whole environment.
 */
export async function findStrayStates(
  s3: S3Client,
  at: { readonly bucket: string; readonly environment: string; readonly cluster: string | null },
): Promise<readonly StrayState[]> {
  const keys = await listObjects(s3, { bucket: at.bucket, prefix: workspaces });
  return keys.flatMap((key) => {
    const [workspace = '', folder, environment, cluster, ...more] = key.slice(workspaces.length).split('/');
    const isOurs =
      folder === 'terraform' &&
      environment === at.environment &&
      cluster !== undefined &&
      (at.cluster === null || cluster === at.cluster) &&
      more.length === 0;
    return isOurs ? [{ key, workspace }] : [];
  });
}

/** A warning for each stray state. `state` is the cluster's own. An unreadable stray state is named without its contents. */
export async function describeStrayStates(
  s3: S3Client,
  at: { readonly bucket: string; readonly environment: string; readonly cluster: string },
  state: StackState | null,
): Promise<readonly string[]> {
  const strays = await findStrayStates(s3, at);
  return Promise.all(
    strays.map(async (stray) => {
      const its = await readStackState(s3, { bucket: at.bucket, key: stray.key }).catch(() => null);
      // If the cluster has no state in the default workspace, no resource is reported as unused, because the next apply imports or removes
      // every resource with the cluster's tags.
      const unused = state === null ? [] : [...(its?.ids ?? [])].filter((id) => !state.ids.has(id));
      return strayLine(`s3://${at.bucket}/${stray.key}`, stray.workspace, unused);
    }),
  );
}

/** The warning for one stray state, with its unused VPCs and volumes. Pure. */
function strayLine(where: string, workspace: string, unused: readonly string[]): string {
  const resources = unused.filter((id) => /^(vpc|vol)-/.test(id));
  const made = `a run with TF_WORKSPACE=${workspace} created a second state, ${where}`;
  if (resources.length === 0) return `${made}, which Moult does not use: remove it`;
  return `${made}, with resources that this cluster does not use (${resources.join(', ')}): remove them and their dependents, then the state`;
}
