import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { AccessContext, ClusterConnection } from '@moult/service';
import type { ClusterSecrets } from '@moult/aws/internal';
import type { SecretStores } from './cluster-stores.js';

/**
 * Returns the store of operator-only secrets, or undefined if the caller's IAM policy is too old to allow reading them. Commands that do
 * not need them still work.
 */
export async function openAllowedOperatorSecrets({
  operators,
}: SecretStores): Promise<ClusterSecrets | undefined> {
  try {
    await operators.list();
    return operators;
  } catch (error) {
    if (error instanceof Error && error.name === 'AccessDeniedException') return undefined;
    throw error;
  }
}

/** Builds the context that a service's access capability needs: the cluster, its secrets and a connection to its members. */
export function accessContext(
  { nodes, operators }: SecretStores,
  description: ClusterDescription,
  reach: ClusterConnection,
  now: Date,
): AccessContext & { readonly description: ClusterDescription } {
  return { description, reach, secrets: nodes, operators, now: now.getTime() };
}
