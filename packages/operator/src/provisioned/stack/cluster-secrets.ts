import { ClusterSecrets, parameterFolders } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { AccessContext, ClusterConnection } from '@moult/service';
import { type ClusterSession, clusterId } from '../session/cluster-session.js';

type At = Pick<ClusterSession, 'clients' | 'config' | 'lifetime' | 'release'>;

/** The secrets that nodes of the cluster read. */
export function nodeSecrets(session: At): ClusterSecrets {
  return new ClusterSecrets(session.clients.ssm, clusterId(session), expiresOf(session));
}

/** The secrets that only operators may read: keys that sign, passwords, and what was issued to applications. */
export function operatorSecrets(session: At): ClusterSecrets {
  const { environment, cluster } = clusterId(session);
  const at = { environment, cluster: parameterFolders(cluster).operators };
  return new ClusterSecrets(session.clients.ssm, at, expiresOf(session));
}

/**
 * The same, or undefined where whoever asks may not read them: rights that were given before Moult kept anything there do for everything
 * that needs none of it.
 */
export async function allowedOperatorSecrets(session: At): Promise<ClusterSecrets | undefined> {
  const secrets = operatorSecrets(session);
  try {
    await secrets.list();
    return secrets;
  } catch (error) {
    if (error instanceof Error && error.name === 'AccessDeniedException') return undefined;
    throw error;
  }
}

/** The cluster as its service gives access to it. */
export function accessPlace(
  session: ClusterSession,
  description: ClusterDescription,
  reach: ClusterConnection,
): AccessContext & { readonly description: ClusterDescription } {
  const [secrets, operators] = [nodeSecrets(session), operatorSecrets(session)];
  return { description, reach, secrets, operators, now: session.now().getTime() };
}

function expiresOf({ lifetime }: At): string | null {
  return lifetime.kind === 'throwaway' ? lifetime.expires : null;
}
