import { runProvisioned } from '../commands/status/run.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/** Runs `status` as a ready-made release does. */
export function readReleaseStatus(session: ClusterSession): ReturnType<typeof runProvisioned> {
  return runProvisioned({ session, definition: null, variables: {}, confirm: () => Promise.resolve(false) });
}
