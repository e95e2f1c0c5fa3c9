import type { KeptSnapshot } from '@moult/aws';

/** The expired snapshots. Those of an unfinished plan are kept, because a run may be stopped for longer than they last. Pure. */
export function prunableSnapshots(
  snapshots: readonly KeptSnapshot[],
  now: number,
  plansUnderWay: ReadonlySet<string>,
): readonly KeptSnapshot[] {
  return snapshots.filter(
    ({ keepUntil, plan }) => keepUntil !== null && keepUntil < now && !plansUnderWay.has(plan),
  );
}
