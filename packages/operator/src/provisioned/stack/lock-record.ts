import { tryParseJson } from '@moult/service';
import { setTimeout as sleep } from 'node:timers/promises';
import type { S3Client } from '@aws-sdk/client-s3';
import { type Owner, ownerOf, type OwnerState, ownerState, thisProcess } from '@moult/aws';
import { z } from 'zod';
import { type HeldLock, isStaleLock, noteOwner, readOwner } from './terraform-owner.js';
import { readObject } from '../session/read-object.js';

/** Where notes are kept, and of whose state. */
export interface LockRecordOptions {
  readonly s3: S3Client;
  readonly records: { readonly bucket: string; readonly prefix: string };
  readonly state: { readonly bucket: string; readonly key: string };
  readonly holder: string;
  /** By the clock of this host, which a terraform started here reads too. */
  readonly now: () => Date;
  /** How often a working terraform's lock is looked for (ms); {@link lookMs} unless given. */
  readonly everyMs?: number;
  readonly stateOf?: (process: Owner) => OwnerState;
}

/** A lock that nobody saw in somebody's hands has to be taken by a person, so it is looked for often: one small read each. */
const lookMs = 500;

/** A terraform that was started; `killedAt` by the clock of `startedAt` (ms). */
interface Running {
  readonly terraform: Owner;
  readonly startedAt: number;
  readonly ended: AbortController;
  killedAt?: number;
}

/**
 * Who is noted to work on a stack, and which lock they were seen to hold. Those of before stay noted until it is known that
 * they do not any more, and so does their lock: a run that dies before it has met that lock must not take the proof with it.
 */
export class LockRecord {
  readonly #at: LockRecordOptions;
  readonly #own: Owner[] = [thisProcess()];
  #earlier: readonly Owner[];
  #lock: HeldLock | null;
  #running: Running | undefined;
  /** The look after the lock of the terraform that was started last. */
  #watched: Promise<void> = Promise.resolve();
  /** One write after the other: of two at once either could be the one that stays. */
  #written: Promise<void> = Promise.resolve();

  private constructor(
    at: LockRecordOptions,
    before: { readonly earlier: readonly Owner[]; readonly lock: HeldLock | null },
  ) {
    this.#at = at;
    this.#earlier = before.earlier;
    this.#lock = before.lock;
  }

  /** Notes this process beside whoever may still be there. */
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

  /** A terraform was started; one that takes the lock is watched until it was seen with it. Rejects when it is not noted. */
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
   * The terraform that was started last has ended. One that was killed may have left its lock, and stays noted; any other
   * has given its lock back, or was refused for a lock that is somebody else's.
   */
  ended(how: 'by-itself' | 'killed'): void {
    if (how === 'killed' && this.#running !== undefined) this.#running.killedAt = this.#at.now().getTime();
    this.#running?.ended.abort();
    if (how === 'killed') this.#earlier = [...this.#earlier, ...this.#own];
    else if (this.#lock !== null && this.#lock.by === this.#running?.terraform) {
      this.#lock = null;
      // Not waited for: whoever writes next writes the same, and says when nothing can be written.
      void this.#write().catch(() => undefined);
    }
  }

  /** Whether a lock is that of a terraform that has ended for certain. */
  isStale(id: string): boolean {
    return isStaleLock(this.#lock, id, this.#at.stateOf);
  }

  /** Terraform held the lock, so whoever is noted from before does not. */
  alone(): void {
    this.#earlier = [];
  }

  /** Nobody is at work any more, but for who was killed or is noted from before. */
  async end(): Promise<void> {
    this.#running?.ended.abort();
    await this.#watched;
    this.#own.length = 0;
    await this.#write();
  }

  /**
   * Looks until the lock is there, and once more when its terraform was killed: it may have taken the lock since the last look.
   * One that is older than the terraform is somebody else's. One that somebody takes in the second between the start of ours
   * and its own try is taken for ours until ours is refused, and has ended.
   */
  async #watch(running: Running): Promise<void> {
    const { terraform: by, startedAt, ended } = running;
    const everyMs = this.#at.everyMs ?? lookMs;
    // Its bound is the end of the terraform that it watches, which has a deadline.
    for (let isLast = false; !isLast;) {
      isLast = ended.signal.aborted;
      // A look that fails is made again: what is lost by it is a proof, and a person can still judge.
      const lock = await readLock(this.#at.s3, this.#at.state).catch(() => null);
      // What one that ended by itself has held, it has given back.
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

/** A lock of Terraform's S3 backend as it lies beside its state. */
interface StateLock {
  readonly id: string;
  /** When it was taken, by the clock of who took it; milliseconds since the epoch. */
  readonly takenAt: number;
}

/** The fields of Terraform's lock file (`statemgr.LockInfo`) that are used. */
const lockSchema = z.object({ ID: z.string().min(1), Created: z.string() });

/** Reads the lock of a state; null while nobody holds one, or none that can be read. */
async function readLock(
  s3: S3Client,
  state: { readonly bucket: string; readonly key: string },
): Promise<StateLock | null> {
  const text = await readObject(s3, state.bucket, `${state.key}.tflock`);
  const parsed = lockSchema.safeParse(tryParseJson(text ?? ''));
  return parsed.success ? { id: parsed.data.ID, takenAt: Date.parse(parsed.data.Created) } : null;
}
