import type { S3Client } from '@aws-sdk/client-s3';
import { listObjects } from '@moult/aws';
import { readStackState, type StackState } from '../session/stack-state.js';

/** A state of a cluster's stack that belongs to another workspace of Terraform than the one Moult works in. */
export interface StrayState {
  readonly key: string;
  readonly workspace: string;
}

/** Where Terraform's S3 backend keeps the states of all workspaces but the default one (`workspace_key_prefix`). */
const workspaces = 'env:/';

/**
 * Finds such states. A run with `TF_WORKSPACE` in its environment could once make one, and with it a second network and
 * second data volumes, which no machine ever used. `cluster`: null for all of an environment.
 */
export async function strayStates(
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
export async function strayLines(
  s3: S3Client,
  at: { readonly bucket: string; readonly environment: string; readonly cluster: string },
  state: StackState | null,
): Promise<readonly string[]> {
  const strays = await strayStates(s3, at);
  return Promise.all(
    strays.map(async (stray) => {
      const its = await readStackState(s3, { bucket: at.bucket, key: stray.key }).catch(() => null);
      // Without a state of its own the cluster takes over, or removes, whatever bears its tags.
      const unused = state === null ? [] : [...(its?.ids ?? [])].filter((id) => !state.ids.has(id));
      return strayLine(`s3://${at.bucket}/${stray.key}`, stray.workspace, unused);
    }),
  );
}

/** Pure. */
function strayLine(where: string, workspace: string, unused: readonly string[]): string {
  const things = unused.filter((id) => /^(vpc|vol)-/.test(id));
  const made = `a run with TF_WORKSPACE=${workspace} has made a second state, ${where}`;
  if (things.length === 0) return `${made}, which Moult does not use: remove it`;
  return `${made}, and what it names is not used by this cluster (${things.join(', ')}): remove that with all that belongs to it, then the state`;
}
