import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { type AccountSession, readCurrentStackState, clusterLabel } from './cluster-session.js';

/** Reads the cluster's stack; with `lastKnown`, also one that is half applied. Throws {@link CommandFailed} (1) if there is none. */
export async function requireStack(
  session: AccountSession,
  which: 'description' | 'lastKnown' = 'description',
): Promise<ClusterDescription> {
  const description = (await readCurrentStackState(session))?.[which] ?? null;
  if (description !== null) return description;
  const because = `There is no cluster in ${clusterLabel(session.config)}.`;
  throw CommandFailed.of('no-cluster', 1, because, session.hints.other('create'));
}
