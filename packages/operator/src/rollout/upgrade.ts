import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { ExitCode } from '@moult/service';
import { decideAction } from '../provisioned/rollout/observe-situation.js';
import { resumeRun } from './resume-run.js';
import { rollOut } from './roll-out.js';

/** Upgrades the cluster to the release, or goes on with an upgrade that was stopped. */
export async function upgrade(session: ClusterSession): Promise<ExitCode> {
  // A key that no machine would accept is found before anything is changed.
  await session.login();
  const { action, seen } = await decideAction(session, 'upgrade');
  if (action.kind === 'resume') return resumeRun(session, { run: action.run, seen });
  return rollOut(session, { intent: 'upgrade', has: action.description, seen });
}
