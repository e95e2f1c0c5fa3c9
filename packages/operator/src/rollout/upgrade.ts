import type { ExitCode } from '@moult/service';
import { cautionLine } from '../render/plan-lines.js';
import { type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import { readFinalizations, refuseVersionChange } from './finalization-state.js';
import type { ManagedCluster, RolloutRequest } from './managed-cluster.js';
import { decideAction } from './next-action.js';
import { checkRollout, planRollout, upgradeRequest } from './plan-rollout.js';
import { resumeRun, startRun } from './run-rollout.js';

/** Upgrades a cluster, or resumes its unfinished upgrade. `cautions` are recorded with a new run. */
export async function upgradeCluster(
  cluster: ManagedCluster,
  cautions: readonly string[] = [],
): Promise<ExitCode> {
  const action = decideAction('upgrade', cluster);
  if (action.kind === 'resume') return resumeRun(cluster, action.record);
  return rollOut(cluster, { ...upgradeRequest(cluster), cautions });
}

/** Checks, prepares, plans and runs one rollout. Without `confirm`, a rollout that discards writes is refused. */
export async function rollOut(
  cluster: ManagedCluster,
  request: RolloutRequest,
  confirm?: Confirm,
): Promise<ExitCode> {
  const { say, hints } = cluster.runner;
  // One read is enough: a finalization that begins later rewrites the current-run pointer, which prevents this run from beginning.
  const finalizations = await readFinalizations(cluster.records);
  const checked = await checkRollout(cluster, request);
  refuseVersionChange(finalizations, checked?.planned, hints);
  if (checked?.planned.kind === 'planned') await confirmWriteLoss(checked.planned.plan, confirm);
  const target = await cluster.prepare(checked);
  const planned = target === checked?.target ? checked.planned : await planRollout(target, request);
  refuseVersionChange(finalizations, planned, hints);
  if (planned.kind === 'planned') return startRun(cluster, { target, planned, last: request.last, confirm });
  say(`nothing to do: ${planned.because.join('; ')}`);
  for (const caution of planned.cautions) say(cautionLine(caution));
  return 0;
}
