import { CommandFailed, type Reason } from '@moult/service';
import { askOnce, type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import { recordControl } from './control-run.js';
import { observeCurrentRun, journalOf } from '../state/current-run.js';
import type { ManagedCluster, AdmittedCluster, RolloutRequest } from './managed-cluster.js';
import { decideAction, admitVersion } from './admit-action.js';
import { checkRollout } from './plan-rollout.js';
import { finishAbort, resumeRun } from './run-rollout.js';
import { rollOut } from './upgrade.js';

/**
 * Returns a cluster to the image from before its last upgrade. An unfinished run without a live runner is aborted first, once the rollback is
 * known to be possible. `ask` confirms a rollback that discards writes; without it such a rollback is refused.
 */
export async function rollBackCluster(
  given: ManagedCluster,
  ask: Confirm = () => Promise.resolve(false),
): Promise<void> {
  const confirm = askOnce(ask);
  const action = await decideAction('rollback', given);
  const { cluster } = action;
  const { runner, records, last } = cluster;
  if (action.kind === 'resume') return resumeRun(cluster, action.record);
  const back = await cluster.previous();
  if (action.kind === 'roll') return rollOut(back, createRequest(back, last), confirm);
  const { record, abort } = action;
  // Prepares to resume the stopped run first, because that allows SSH to the nodes, which the rollback checks need.
  const deployment = await cluster.resume(record);
  if (abort === 'to-record') await cluster.checkAbort?.();
  await checkBeforeAbort(back, confirm);
  if (abort === 'to-record')
    await recordControl(runner, journalOf(records, record.run), { kind: 'abort', because: 'rollback' });
  await finishAbort(cluster, deployment, record);
  return rollOut(back, createRequest(back, await observeCurrentRun(records)), confirm);
}

function createRequest({ runner }: AdmittedCluster, last: RolloutRequest['last']): RolloutRequest {
  const { acceptedLosses, acceptedDowntime } = runner;
  return { intent: 'rollback', last, acceptedLosses, acceptedDowntime };
}

/** Refusals that an abort can remove: it brings the current node back and restores the service's settings. */
const curedByAbort: readonly Reason[] = ['unhealthy-beyond-tolerance', 'zone-lost', 'unsafe-setting'];

/** Checks that the rollback is possible before the stopped run is aborted. Safety rule: a refused rollback leaves that run resumable. */
async function checkBeforeAbort(back: AdmittedCluster, confirm: Confirm): Promise<void> {
  const checked = await checkRollout(back, createRequest(back, back.last)).catch((error: unknown) => {
    const reasons = error instanceof CommandFailed ? error.reasons : [];
    if (reasons.length > 0 && reasons.every((reason) => curedByAbort.includes(reason))) return null;
    throw error;
  });
  await admitVersion(back, checked?.planned);
  if (checked?.planned.kind === 'planned') await confirmWriteLoss(checked.planned.plan, confirm);
}
