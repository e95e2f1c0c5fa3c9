import type { KeptSnapshot } from '@moult/aws/internal';

/** Returns the expired snapshots, except those of an unfinished run, which may stay paused beyond their expiry. Pure. */
export function prunableSnapshots(
  snapshots: readonly KeptSnapshot[],
  now: number,
  plansUnderWay: ReadonlySet<string>,
): readonly KeptSnapshot[] {
  return snapshots.filter(
    ({ keepUntil, plan }) => keepUntil !== null && keepUntil < now && !plansUnderWay.has(plan),
  );
}
