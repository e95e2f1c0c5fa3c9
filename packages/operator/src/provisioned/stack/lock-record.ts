import { tryParseJson } from '@moult/service';
import { setTimeout as sleep } from 'node:timers/promises';
import type { S3Client } from '@aws-sdk/client-s3';
import { type Owner, ownerOf, type OwnerState, ownerState, thisProcess } from '@moult/aws/internal';
import { z } from 'zod';
import { type HeldLock, isStaleLock, noteOwner, readOwner } from './terraform-owner.js';
import { readObject } from '../../account/read-object.js';

/** The S3 locations of a Terraform state, and of Moult's record of the processes that work on it. */
export interface LockRecordOptions {
  readonly s3: S3Client;
  readonly records: { readonly bucket: string; readonly prefix: string };
  readonly state: { readonly bucket: string; readonly key: string };
  readonly holder: string;
  /** This host's clock, which a Terraform started here also uses. */
  readonly now: () => Date;
  /** Poll interval (ms) for the lock of a running Terraform. Default: {@link lockPollMs}. */
  readonly everyMs?: number;
  readonly stateOf?: (process: Owner) => OwnerState;
}

/**
 * Poll interval (ms) for Terraform's lock file. It is short, because a stale lock whose holder was never observed must be removed by hand.
 * Each poll is one small read.
 */
const lockPollMs = 500;

/** A started Terraform process. Both times are in milliseconds, by the same clock. */
interface Running {
  readonly terraform: Owner;
  readonly startedAt: number;
  readonly ended: AbortController;
  killedAt?: number;
}

/**
 * Records in S3 which processes work on a stack and which state lock they hold, so that a later run can prove the lock stale. Earlier
 * processes stay recorded until they are known to be done, so that a run that dies early does not erase that evidence.
 */
export class LockRecord {
  readonly #at: LockRecordOptions;
  readonly #own: Owner[] = [thisProcess()];
  #earlier: readonly Owner[];
  #lock: HeldLock | null;
  #running: Running | undefined;
  /** The lock watcher of the most recently started Terraform. */
  #watched: Promise<void> = Promise.resolve();
  /** The last pending write of the record. Writes are chained, because of two concurrent ones either could win. */
  #written: Promise<void> = Promise.resolve();

  private constructor(
    at: LockRecordOptions,
    before: { readonly earlier: readonly Owner[]; readonly lock: HeldLock | null },
  ) {
    this.#at = at;
    this.#earlier = before.earlier;
    this.#lock = before.lock;
  }

  /** Records this process, along with earlier ones that may still be alive. */
  static async begin(at: LockRecordOptions): Promise<LockRecord> {
    const { stateOf = ownerState } = at;
    const before = await readOwner(at.s3, at.records);
    const notes = new LockRecord(at, {
      earlier: before?.processes.filter((one) => stateOf(one) !== 'dead') ?? [],
      lock: before?.lock ?? null,
    });
    await notes.#write();
    return notes;
  }

  /**
   * Records a Terraform process that has started. If it will lock the state, polls for the lock to record its id. Rejects if the record
   * cannot be written.
   */
  async add(pid: number, does: 'takes-lock' | 'takes-none'): Promise<void> {
    const running = {
      terraform: ownerOf(pid),
      startedAt: this.#at.now().getTime(),
      ended: new AbortController(),
    };
    this.#own.push(running.terraform);
    this.#running = running;
    if (does === 'takes-lock') this.#watched = this.#watch(running);
    await this.#write();
  }

  /**
   * Marks the most recent Terraform process as exited. A killed process stays recorded, because it may have left its state lock behind. Any
   * other has released the lock or never obtained it.
   */
  ended(how: 'by-itself' | 'killed'): void {
    if (how === 'killed' && this.#running !== undefined) this.#running.killedAt = this.#at.now().getTime();
    this.#running?.ended.abort();
    if (how === 'killed') this.#earlier = [...this.#earlier, ...this.#own];
    else if (this.#lock !== null && this.#lock.by === this.#running?.terraform) {
      this.#lock = null;
      // The write is not awaited, because the next one has the same content and reports any failure.
      void this.#write().catch(() => undefined);
    }
  }

  /** Whether a lock belongs to a Terraform that is known to be dead. */
  isStale(id: string): boolean {
    return isStaleLock(this.#lock, id, this.#at.stateOf);
  }

  /** Forgets the processes of earlier runs. Call it once this Terraform has held the state lock, which proves that none of them does. */
  alone(): void {
    this.#earlier = [];
  }

  /** Removes this run's processes from the record. Killed ones and those of earlier runs stay, because they may have left a state lock. */
  async end(): Promise<void> {
    this.#running?.ended.abort();
    await this.#watched;
    this.#own.length = 0;
    await this.#write();
  }

  /**
   * Polls the state's lock file to record this Terraform's lock, with one more poll if it was killed. Locks older than the process are
   * ignored. A lock that another process took just after this one started is mistaken for ours until this one is refused and exits.
   */
  async #watch(running: Running): Promise<void> {
    const { terraform: by, startedAt, ended } = running;
    const everyMs = this.#at.everyMs ?? lockPollMs;
    // The loop ends when the watched Terraform process exits, which its timeout guarantees.
    for (let isLast = false; !isLast;) {
      isLast = ended.signal.aborted;
      // A failed read is retried at the next poll. At worst the lock is never recorded, and the operator must decide whether it is stale.
      const lock = await readLock(this.#at.s3, this.#at.state).catch(() => null);
      // A Terraform that exited by itself has released its lock.
      if (ended.signal.aborted && running.killedAt === undefined) return;
      if (lock !== null && lock.takenAt >= startedAt && lock.takenAt <= (running.killedAt ?? Infinity)) {
        this.#lock = { id: lock.id, by };
        await this.#write().catch(() => undefined);
        return;
      }
      await sleep(everyMs, undefined, { signal: ended.signal }).catch(() => undefined);
    }
  }

  #write(): Promise<void> {
    const { s3, records, holder } = this.#at;
    const write = (): Promise<void> =>
      noteOwner(s3, records, { holder, processes: [...this.#earlier, ...this.#own], lock: this.#lock });
    const written = this.#written.then(write);
    this.#written = written.catch(() => undefined);
    return written;
  }
}

/** The S3 backend's lock file, stored beside the state. */
interface StateLock {
  readonly id: string;
  /** When the lock was taken, by the holder's clock, in milliseconds since the epoch. */
  readonly takenAt: number;
}

/** The fields of Terraform's lock file (`statemgr.LockInfo`) that are used. */
const lockSchema = z.object({ ID: z.string().min(1), Created: z.string() });

/** Reads the lock of a state. Null if there is none or it cannot be parsed. */
async function readLock(
  s3: S3Client,
  state: { readonly bucket: string; readonly key: string },
): Promise<StateLock | null> {
  const text = await readObject(s3, state.bucket, `${state.key}.tflock`);
  const parsed = lockSchema.safeParse(tryParseJson(text ?? ''));
  return parsed.success ? { id: parsed.data.ID, takenAt: Date.parse(parsed.data.Created) } : null;
}
