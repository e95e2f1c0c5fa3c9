import type { RunRecord } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import type { ObservedRun } from '../../state/current-run.js';

/** An image, and the release that launched it. */
export type ReleaseImage = NonNullable<RunRecord['from']>;

/** The fields of a run's record that tell a later rollback where to go. */
export type RunOrigin = Pick<RunRecord, 'from' | 'keepsImage'>;

type LastRun = Pick<ObservedRun, 'pointer' | 'progress'>;

/**
 * Determines the image that a new run starts from. It uses the instances in `running`, because Terraform's state already names the new
 * image. Pure.
 */
export function runOrigin(
  plan: Pick<Plan, 'conversion' | 'image' | 'release'>,
  running: readonly ReleaseImage[],
  last: LastRun,
): RunOrigin {
  const { record } = last.pointer;
  const carried = record?.from === undefined ? {} : { from: record.from };
  const others = running.filter(
    ({ release, imageId }) => release !== plan.release || imageId !== plan.image.id,
  );
  const count = ({ imageId }: ReleaseImage): number => others.filter((one) => one.imageId === imageId).length;
  const [commonest] = [...others].sort((one, other) => count(other) - count(one));
  // If the run changes no instance's image, a rollback keeps the target that the previous run recorded. A data conversion that replaces no
  // node counts as completing that previous upgrade.
  if (commonest === undefined)
    return plan.conversion === undefined ? { ...carried, keepsImage: true } : carried;
  return originOfAborted(last) ?? { from: commonest };
}

/**
 * If the last run was an aborted upgrade, returns the image that it started from, because a rollback must not return to the new image that
 * it left on some instances.
 */
function originOfAborted(last: LastRun): RunOrigin | undefined {
  const { record } = last.pointer;
  if (record?.from === undefined || record.keepsImage === true) return undefined;
  return last.progress.plan === null || isDone(last) ? undefined : { from: record.from };
}

/** The image that `rollback` of `release` returns to. Undefined if the last run does not record one. Pure. */
export function rollbackImage(
  last: LastRun,
  release: string,
  stack: Pick<ClusterDescription, 'imageId' | 'release'>,
): ReleaseImage | undefined {
  const { record } = last.pointer;
  const { plan } = last.progress;
  if (record?.release !== release) return undefined;
  if (plan === null) return record.from;
  const reached = { release, imageId: plan.image.id };
  // A restart changes no instance, however it ends.
  if (!isDone(last) && plan.strategy !== 'restart') return record.keepsImage === true ? reached : record.from;
  // If Terraform already names a newer image, an upgrade was interrupted before its run was recorded, so the last run's target is the image
  // to return to.
  const isAhead = stack.release === release && ![plan.image.id, record.from?.imageId].includes(stack.imageId);
  return isAhead ? reached : record.from;
}

function isDone({ progress: { phase } }: LastRun): boolean {
  return phase.kind === 'finished' && phase.outcome === 'done';
}
