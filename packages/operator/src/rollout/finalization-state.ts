import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { Finalization, PendingFinalization } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { runUnderWay } from '../state/current-run.js';
import {
  describeUnfinished,
  readFinalizations,
  unfinishedFinalization,
} from '../state/finalization-record.js';
import { reportOutcome } from '../messages/outcome.js';
import type { ManagedCluster, RepairAdvice } from './managed-cluster.js';

/** The field `finalization` of `status --json`. */
export type FinalizationStatus =
  | { readonly state: 'none' }
  | ({ readonly state: 'pending'; readonly next: NextStep } & PendingFinalization)
  | {
      readonly state: 'unfinished';
      readonly target: string;
      readonly by: string;
      readonly since: string;
      readonly next: NextStep;
    };

/** The versions that the responding members run. Pure. */
export function runningVersions({ members }: ObservedService): readonly string[] {
  return [...new Set(members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])))];
}

/** Prints whether finalization is pending or unfinished. Returns undefined if the service has no such step. A repair comes first. */
export async function reportFinalization(
  cluster: Pick<ManagedCluster, 'finalizer' | 'last' | 'records' | 'runner'>,
  repair?: RepairAdvice,
): Promise<FinalizationStatus | undefined> {
  const { hints } = cluster.runner;
  const finalizer = await cluster.finalizer();
  if (finalizer === null) return undefined;
  const next = hints.other('finalize');
  const begun = unfinishedFinalization(await readFinalizations(cluster.records));
  if (begun !== null) {
    const isReady =
      runUnderWay(cluster.last) === null && repair?.out.length === 0 && repair.next === undefined;
    const lines = [describeUnfinished(begun), ...(isReady ? [] : [`to finish it: ${next.text}`])];
    reportOutcome(cluster.runner, { lines, next: isReady ? next : undefined });
    return { state: 'unfinished', target: begun.target, by: begun.by, since: begun.at, next };
  }
  if (runUnderWay(cluster.last) !== null) return { state: 'none' };
  const pending = await finalizer.withMembers(async (members) =>
    sayPending(cluster.runner, finalizer.finalization, (await members.observe(1)).service),
  );
  return pending === null ? { state: 'none' } : { state: 'pending', ...pending, next };
}

/** Prints and returns the pending finalization. Nothing is pending while versions differ, because the upgrade is incomplete. */
export function sayPending(
  { say, hints }: Pick<ManagedCluster['runner'], 'hints' | 'say'>,
  finalization: Finalization,
  seen: ObservedService,
): PendingFinalization | null {
  const pending = runningVersions(seen).length === 1 ? finalization.pending(seen) : null;
  if (pending === null) return null;
  say(`finalization to ${pending.target} is pending: it will ${pending.change}. ${pending.consequence}`);
  say(`when you no longer need to roll back: ${hints.other('finalize').text}`);
  return pending;
}
