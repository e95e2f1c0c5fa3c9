import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { secretsOf, type AccountSession } from '../session/cluster-session.js';

/** Creates the secrets of the nodes that a resize adds, and deletes those of removed nodes. Call it under the lease. */
export async function fitSecrets(session: AccountSession, layout: ClusterDescription): Promise<void> {
  const from = layout.resize?.from ?? layout.nodes.length;
  await session.release.service.resize?.fitSecrets(secretsOf(session), {
    layout,
    from,
    now: session.now().getTime(),
  });
}
