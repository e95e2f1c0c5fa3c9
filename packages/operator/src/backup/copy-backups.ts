import {
  type BackupManifest,
  poll,
  removeResource,
  startSnapshotCopy,
  type VolumeSnapshot,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { CommandSession } from '../provisioned/session/cluster-session.js';
import { chooseDestination, type CopySession, openDestination, withCopyLease } from './copy-destination.js';
import { describeCopy, findSnapshotCopies, listPendingCopies, type SnapshotCopy } from './decide-copies.js';
import { backupsOf } from './stored-backups.js';
import {
  copyArchiveKey,
  copyLogins,
  deleteObsoleteCopies,
  hasImage,
  listBackupSnapshots,
  readInventory,
} from './stored-copies.js';

/**
 * How long `backup` waits for copies (ms). A first copy can take hours, and continues in EC2 meanwhile. The command ends before the next run
 * of an hourly schedule, which finishes the copy.
 */
export const copyWaitMs: number = 45 * 60_000;

/**
 * Copies the backups that the destination of `backup.copyTo` lacks, and deletes expired copies. It waits up to `waitMs` for EBS snapshots,
 * and holds no lease meanwhile. A copy that is still pending afterwards is no failure.
 * @throws {CommandFailed} (1) once it has copied all that it can, if anything has failed.
 */
export async function copyBackups(session: CommandSession, waitMs: number): Promise<void> {
  const destination = chooseDestination(session);
  if (destination === null) return;
  const run = new CopyRun(session, session.now().getTime() + waitMs);
  await run.attempt(async () => {
    using target = await openDestination(session, destination, 'write');
    await run.copyAll(target);
  });
  if (run.failures.length === 0) return;
  const summary = `Copying to ${destination.environment} has failed. The original backups are unaffected, and the next backup tries again.`;
  throw CommandFailed.of('backup-not-copied', 1, [summary, ...run.failures], session.hints.again);
}

/** The work that remains after one round. */
interface Remaining {
  /** The IDs of the backups without a complete copy. */
  readonly backups: readonly string[];
  /** The IDs of the snapshots that EC2 is copying. */
  readonly snapshots: readonly string[];
}

/** The copying of one command. It works in rounds under the copy lease, and waits for EC2 between them. */
class CopyRun {
  readonly failures: string[] = [];
  readonly #session: CommandSession;
  readonly #endsAt: number;
  /** The IDs of the snapshot copies that this command has started, by their originals' IDs. */
  readonly #started = new Map<string, string>();
  /** The IDs of the backups that this command does not try again. */
  readonly #failed = new Set<string>();
  #hasCopied = false;

  constructor(session: CommandSession, endsAt: number) {
    this.#session = session;
    this.#endsAt = endsAt;
  }

  /** Records the failure of a step, so that it does not keep the other steps from running. Returns undefined after a failure. */
  async attempt<Value>(step: () => Promise<Value>, subject = ''): Promise<Value | undefined> {
    try {
      return await step();
    } catch (error) {
      this.#session.interrupts.first.throwIfAborted();
      this.failures.push(`${subject}${errorMessage(error)}`);
      return undefined;
    }
  }

  async copyAll(target: CopySession): Promise<void> {
    const session = this.#session;
    // Safety rule: no backup is copied without the revocations, because its restore would bring revoked logins back.
    await copyLogins(session, target);
    await this.attempt(() => copyArchiveKey(session, target));
    let remaining = await this.#runRound(target);
    while (remaining.snapshots.length > 0 && (await this.#waitForAny(target, remaining.snapshots)))
      remaining = await this.#runRound(target);
    if (remaining.backups.length > 0)
      session.say(
        `the next backup finishes the pending copies in ${target.destination}: ${remaining.backups.join(', ')}`,
      );
    if (this.#hasCopied) await warnOfMissingImage(target);
  }

  async #runRound(target: CopySession): Promise<Remaining> {
    try {
      return await withCopyLease(this.#session, target, (leased) => this.#advanceAll(leased));
    } catch (error) {
      if (!(error instanceof CommandFailed && error.reasons.includes('busy'))) throw error;
      this.#session.say(`another command is copying the backups to ${target.destination}`);
      return { backups: [], snapshots: [] };
    }
  }

  async #advanceAll(target: CopySession): Promise<Remaining> {
    const session = this.#session;
    const pending = listPendingCopies(await readInventory(session, target)).filter(
      ({ id }) => !this.#failed.has(id),
    );
    const listed = await listBackupSnapshots(target);
    const [backups, snapshots]: [string[], string[]] = [[], []];
    for (const manifest of pending) {
      // Older backups follow one at a time, because EC2 copies a snapshot incrementally only once the previous copy is complete.
      const isIdle = snapshots.length === 0 && listed.every(({ state }) => state !== 'pending');
      const mayStart = manifest === pending[0] || (isIdle && !this.#isOutOfTime());
      const waiting = await this.attempt(
        () => this.#advance(target, manifest, { listed, mayStart }),
        `Backup ${manifest.id}: `,
      );
      if (waiting === undefined) this.#failed.add(manifest.id);
      else if (waiting !== 'copied') {
        backups.push(manifest.id);
        snapshots.push(...waiting);
      }
    }
    await deleteObsoleteCopies(session, target);
    return { backups, snapshots };
  }

  /** Takes a backup's copy as far as it can go now. Unless it is complete, returns the IDs of its snapshots that EC2 is copying. */
  async #advance(
    target: CopySession,
    manifest: BackupManifest,
    { listed, mayStart }: { readonly listed: readonly VolumeSnapshot[]; readonly mayStart: boolean },
  ): Promise<'copied' | readonly string[]> {
    const session = this.#session;
    const snapshots = findSnapshotCopies(manifest, listed, this.#started);
    const copy = describeCopy(manifest, snapshots);
    if (copy !== null && (mayStart || snapshots.length > 0)) {
      await backupsOf(target).copyFrom(backupsOf(session), copy);
      this.#hasCopied = true;
      session.say(`backup ${copy.id} is copied to ${target.destination} in ${target.config.region}`);
      return 'copied';
    }
    const waiting: string[] = [];
    for (const snapshot of snapshots) {
      if (snapshot.kind === 'failed') await this.#discard(target, snapshot);
      if (snapshot.kind === 'pending') waiting.push(snapshot.id);
      else if (snapshot.kind !== 'completed' && mayStart)
        waiting.push(...(await this.#start(target, snapshot)));
    }
    return waiting;
  }

  /** Deletes a failed copy. Rejects if this command has started it, because another one would probably fail in the same way. */
  async #discard(
    target: CopySession,
    { id, original, because }: Extract<SnapshotCopy, { readonly kind: 'failed' }>,
  ): Promise<void> {
    await removeResource(target.clients.ec2, { kind: 'snapshot', id });
    const failure = `the copy ${id} of ${original} has failed (${because})`;
    if (this.#started.has(original))
      throw new Error(
        `${failure}. Check that these credentials may use the default EBS keys of both regions.`,
      );
    this.#session.say(`warning: ${failure}, and is repeated`);
  }

  /** Returns the ID of the new copy, or none if EC2 has no room for one. */
  async #start(target: CopySession, { original }: SnapshotCopy): Promise<readonly string[]> {
    const { config, say } = this.#session;
    const snapshot = (await listBackupSnapshots(this.#session)).find(({ id }) => id === original);
    if (snapshot === undefined) throw new Error(`EC2 does not list its snapshot ${original}.`);
    const id = await startSnapshotCopy(target.clients.ec2, snapshot, config.region);
    if (id === null) {
      say(
        `warning: ${original} must wait, because too many snapshots are being copied to ${target.config.region}`,
      );
      return [];
    }
    this.#started.set(original, id);
    say(`copying ${original} to ${id} in ${target.config.region}`);
    return [id];
  }

  /** Waits until one of the snapshots is complete or has failed. Returns false if the time is up first. */
  #waitForAny(target: CopySession, ids: readonly string[]): Promise<boolean> {
    return poll<boolean>(
      async () => {
        if (this.#isOutOfTime()) return { kind: 'done', value: false };
        const listed = await listBackupSnapshots(target);
        return listed.some(({ id, state }) => ids.includes(id) && state !== 'pending')
          ? { kind: 'done', value: true }
          : { kind: 'not-yet', because: 'pending' };
      },
      // This deadline applies only if the session's clock is set back.
      {
        what: `the copies in ${target.destination}`,
        everyMs: 3_000,
        deadlineMs: 2 * copyWaitMs,
        signal: this.#session.interrupts.first,
      },
    );
  }

  #isOutOfTime(): boolean {
    return this.#session.now().getTime() >= this.#endsAt;
  }
}

async function warnOfMissingImage(target: CopySession): Promise<void> {
  const { destination, hints, say } = target;
  const found = await hasImage(target).catch((error: unknown) => {
    say(`warning: cannot check whether ${destination} has the cluster's image: ${errorMessage(error)}`);
    return null;
  });
  if (found === false)
    say(
      `warning: ${destination} lacks the cluster's image, which a restore there needs. To copy it: ${hints.within(destination).other('build').text}`,
    );
}
