import { type FinalizationEntry, type FinalizationHistory, S3FinalizationJournal } from '@moult/aws';
import type { ServiceSeen } from '@moult/rolling-upgrade';
import { CommandFailed, type Finalization, type PendingFinalization } from '@moult/service';
import type { CommandHints } from '../render/command-hints.js';
import { type RunRecords, runUnderWay } from '../operations/current-run.js';
import type { ManagedCluster, PlannedRollout, RepairAdvice } from './managed-cluster.js';

/** The field `finalization` of `status --json`. */
export type FinalizationStatus =
  | { readonly state: 'none' }
  | ({ readonly state: 'pending'; readonly next: string } & PendingFinalization)
  | {
      readonly state: 'unfinished';
      readonly target: string;
      readonly by: string;
      readonly since: string;
      readonly next: string;
    };

/** Reads a cluster's finalizations. */
export function readFinalizations({ s3, place }: RunRecords): Promise<FinalizationHistory> {
  return new S3FinalizationJournal(s3, place).read();
}

/** The finalization that has begun and not ended, or null. Pure. */
export function unfinishedFinalization({ entries }: FinalizationHistory): FinalizationEntry | null {
  const last = entries.at(-1);
  return last?.kind === 'begun' ? last : null;
}

/** Describes an unfinished finalization, without a full stop. */
export function describeUnfinished({ target, at, by }: FinalizationEntry): string {
  return `finalization to ${target}, begun ${at} by ${by}, is unfinished`;
}

/** The versions that the responding members run. Pure. */
export function runningVersions({ members }: ServiceSeen): readonly string[] {
  return [...new Set(members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])))];
}

/**
 * Refuses to change the service version during an unfinished finalization. Safety rule: the finalization may have reached members that do
 * not report it. A rollout that keeps the version is allowed, since finalizing needs healthy members.
 * @throws {CommandFailed} (4)
 */
export function refuseVersionChange(
  history: FinalizationHistory,
  planned: PlannedRollout | null | undefined,
  hints: CommandHints,
): void {
  const begun = unfinishedFinalization(history);
  if (begun === null || planned?.kind !== 'planned') return;
  if (planned.plan.serviceVersion === begun.serviceVersion) return;
  const because = `The ${describeUnfinished(begun)}. The cluster must stay on ${begun.serviceVersion} until it is finished.`;
  throw CommandFailed.of('finalization-unfinished', 4, because, hints.other('finalize'));
}

/** Prints whether finalization is pending or unfinished. Returns undefined if the service has no such step. A repair comes first. */
export async function reportFinalization(
  cluster: Pick<ManagedCluster, 'finalizer' | 'last' | 'records' | 'runner'>,
  repair?: RepairAdvice,
): Promise<FinalizationStatus | undefined> {
  const { say, hints } = cluster.runner;
  const finalizer = await cluster.finalizer();
  if (finalizer === null) return undefined;
  const next = hints.other('finalize');
  const begun = unfinishedFinalization(await readFinalizations(cluster.records));
  if (begun !== null) {
    say(describeUnfinished(begun));
    const isReady =
      runUnderWay(cluster.last) === null && repair?.out.length === 0 && repair.next === undefined;
    say(`${isReady ? 'next' : 'to finish it'}: ${next}`);
    return { state: 'unfinished', target: begun.target, by: begun.by, since: begun.at, next };
  }
  if (runUnderWay(cluster.last) !== null) return { state: 'none' };
  const pending = await finalizer.withMembers(async (members) =>
    sayPending(cluster.runner, finalizer.finalization, await members.observe(1)),
  );
  return pending === null ? { state: 'none' } : { state: 'pending', ...pending, next };
}

/** Prints and returns the pending finalization. Nothing is pending while versions differ, because the upgrade is incomplete. */
export function sayPending(
  { say, hints }: Pick<ManagedCluster['runner'], 'hints' | 'say'>,
  finalization: Finalization,
  seen: ServiceSeen,
): PendingFinalization | null {
  const pending = runningVersions(seen).length === 1 ? finalization.pending(seen) : null;
  if (pending === null) return null;
  say(`finalization to ${pending.target} is pending: it will ${pending.change}. ${pending.consequence}`);
  say(`when you no longer need to roll back: ${hints.other('finalize')}`);
  return pending;
}
