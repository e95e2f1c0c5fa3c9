import { accessCommand, type ClusterSession } from '@moult/operator/internal';
import type { ClientCredentials } from '@moult/service';
import { executeOnRelease } from './execute-command.js';

/** Runs `access issue` for the keys of the rehearsal, and returns the issued files by name. */
export function issueAccess(session: ClusterSession): Promise<ClientCredentials> {
  return issueFiles(session, 'rehearsal/');
}

/** Runs `access issue` for a service whose applications share one login, which has no key prefix. */
export function issueSharedAccess(session: ClusterSession): Promise<ClientCredentials> {
  return issueFiles(session);
}

async function issueFiles(session: ClusterSession, prefix?: string): Promise<ClientCredentials> {
  // The application's name includes the random environment name, because a restored backup may already contain any fixed name.
  const what = ['issue', `rehearsal-${session.config.environment}`];
  // It names no lifetime, because a service whose passwords do not expire refuses one.
  const request = { what, prefix, delivery: 'result' } as const;
  const issued = await executeOnRelease(accessCommand, request, session);
  return (issued as { readonly files: ClientCredentials }).files;
}
