import { cautionLine } from '../messages/plan-lines.js';
import { admitVersion, decideAction } from './admit-action.js';
import { type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import type { ManagedCluster, RolloutRequest, AdmittedCluster } from './managed-cluster.js';
import { checkRollout, planRollout, upgradeRequest } from './plan-rollout.js';
import { resumeRun, startRun } from './run-rollout.js';

/**
 * Upgrades a cluster, or resumes its unfinished upgrade. `cautions` are recorded with a new run. `idleText` is for a command that changes
 * more than nodes.
 */
export async function upgradeCluster(
  given: ManagedCluster,
  cautions: readonly string[] = [],
  idleText?: string,
): Promise<void> {
  const action = await decideAction('upgrade', given);
  const { cluster } = action;
  if (action.kind === 'resume') return resumeRun(cluster, action.record);
  return rollOut(cluster, { ...upgradeRequest(cluster), cautions, idleText });
}

/** Checks, prepares, plans and runs one rollout. Without `confirm`, a rollout that discards writes is refused. */
export async function rollOut(
  cluster: AdmittedCluster,
  { idleText, ...request }: RolloutRequest & { readonly idleText?: string | undefined },
  confirm?: Confirm,
): Promise<void> {
  const { say } = cluster.runner;
  const checked = await checkRollout(cluster, request);
  await admitVersion(cluster, checked?.planned);
  if (checked?.planned.kind === 'planned') await confirmWriteLoss(checked.planned.plan, confirm);
  const target = await cluster.prepare(checked);
  const planned = target === checked?.target ? checked.planned : await planRollout(target, request);
  if (planned.kind === 'planned') return startRun(cluster, { target, planned, last: request.last, confirm });
  await cluster.completeLastRun?.();
  const because = planned.because.join('; ');
  say(idleText === undefined ? `nothing to do: ${because}` : `${idleText}: ${because}`);
  for (const caution of planned.cautions) say(cautionLine(caution));
}
