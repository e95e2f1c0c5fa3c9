import { manageAccess, type ClusterSession } from '@moult/operator/internal';
import type { ClientCredentials } from '@moult/service';

/** Runs `access issue` for the keys of the rehearsal, and returns the issued files by name. */
export function issueAccess(session: ClusterSession): Promise<ClientCredentials> {
  return issueFiles(session, 'rehearsal/');
}

/** Runs `access issue` for a service whose applications share one login, which has no key prefix. */
export function issueSharedAccess(session: ClusterSession): Promise<ClientCredentials> {
  return issueFiles(session, null);
}

async function issueFiles(session: ClusterSession, prefix: string | null): Promise<ClientCredentials> {
  // The application's name includes the random environment name, because a restored backup may already contain any fixed name.
  const wanted = { name: `rehearsal-${session.config.environment}`, prefix, days: 1 };
  const request = { does: 'issue', wanted, folder: undefined, delivery: 'result' } as const;
  const issued = await manageAccess(session, request, () => Promise.resolve(true));
  return (issued as { readonly files: ClientCredentials }).files;
}
