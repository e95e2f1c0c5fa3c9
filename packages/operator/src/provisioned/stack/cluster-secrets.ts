import type { ClusterDescription } from '@moult/cluster-stack';
import type { AccessContext, ClusterConnection } from '@moult/service';
import type { ClusterSecrets } from '@moult/aws';
import type { SecretStores } from '../session/cluster-stores.js';

/** The operator-only secrets, or undefined if the caller's IAM policy predates them. Everything that does not need them still works. */
export async function allowedOperatorSecrets({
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

/** The input of a service's access capability. */
export function accessContext(
  { nodes, operators }: SecretStores,
  description: ClusterDescription,
  reach: ClusterConnection,
  now: Date,
): AccessContext & { readonly description: ClusterDescription } {
  return { description, reach, secrets: nodes, operators, now: now.getTime() };
}
