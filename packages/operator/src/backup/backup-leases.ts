import { poll } from '@moult/aws/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { openLease } from '../state/lease.js';
import { withOperation } from '../state/with-operation.js';
import {
  type ClusterSession,
  recordsOf,
  type CommandSession,
  type MemberSession,
} from '../provisioned/session/cluster-session.js';

/** How long a backup waits for the cluster's lease (hours). It outlasts a repair, and the upgrade of most clusters. */
const waitHours = 6;

/**
 * How long the lease must have been free after another command held it (ms). A command releases the lease between Terraform and its run,
 * and would fail if a backup took it then.
 */
const quietMs = 60_000;

/**
 * Runs `work` under the backup lease, if backups are volume snapshots. It keeps other backups and deletions from removing the snapshots of
 * a backup that is waiting without the cluster's lease. Losing it does not stop `work`: released versions ignore this lease, so a backup
 * checks its snapshots under the cluster's lease anyway.
 * @throws {CommandFailed} (3) if another process holds it.
 */
export function withBackupLease<Value>(session: CommandSession, work: () => Promise<Value>): Promise<Value> {
  if (requireCapability(session.release.service, 'backup').method !== 'volume') return work();
  return withOperation(session.operations, { ...session, lease: 'backup-lease.json' }, work);
}

/**
 * Waits until the cluster's lease is free, and runs `work`, which takes it. Repeats both if another command was faster.
 * @throws {CommandFailed} (3) if the lease is still taken after six hours.
 */
export async function runWhenLeaseIsFree<Value>(
  session: ClusterSession,
  work: () => Promise<Value>,
): Promise<Value> {
  const endsAt = session.now().getTime() + waitHours * 3_600_000;
  while (await waitForFreeLease(session, endsAt)) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof CommandFailed && error.reasons.includes('busy'))) throw error;
    }
  }
  const because = `The backup was not stored, because other commands held the lease of this cluster for ${String(waitHours)} hours.`;
  throw CommandFailed.of('busy', 3, because, session.hints.again);
}

/** Returns false if `endsAt` (ms, by the session's clock) has passed first. */
function waitForFreeLease(session: MemberSession, endsAt: number): Promise<boolean> {
  const now = (): number => session.now().getTime();
  const lease = openLease(recordsOf(session), now);
  let heldAt: number | undefined;
  return poll<boolean>(
    async () => {
      if (now() >= endsAt) return { kind: 'done', value: false };
      const holder = await lease.holder();
      if (holder === null)
        return heldAt === undefined || now() - heldAt >= quietMs
          ? { kind: 'done', value: true }
          : { kind: 'not-yet', because: 'it has just been released' };
      if (heldAt === undefined)
        session.say(`waiting up to ${String(waitHours)} hours for ${holder} to release the lease`);
      heldAt = now();
      return { kind: 'not-yet', because: `${holder} holds it` };
    },
    // This deadline applies only if the session's clock is set back.
    {
      what: 'the lease',
      everyMs: 3_000,
      deadlineMs: (waitHours + 1) * 3_600_000,
      signal: session.interrupts.first,
    },
  );
}
