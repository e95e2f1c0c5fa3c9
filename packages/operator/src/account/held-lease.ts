import { setTimeout as sleep } from 'node:timers/promises';
import { clockText, dateTimeText, type Held, type Lease } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { heldSince, waitForStaleLease } from './stale-lease.js';

/** The duration of a lease (ms), the same as the engine's. Another process can take over one minute after the holder dies. */
const leaseMs = 60_000;

/** The renewal interval (ms): a third of the lease's duration, which tolerates two lost heartbeats. */
const heartbeatMs = leaseMs / 3;

/** After a failed renewal, the next one follows this many times sooner, so that a congested link gets many attempts before the lease expires. */
const retrySpeedup = 10;

/** The process that acquires a lease, and the commands that its error messages suggest. */
export interface LeaseHolder {
  readonly holder: string;
  /** The lease's name in messages. Default: `lease`. */
  readonly title?: string | undefined;
  /** Aborts the wait for a dead holder's lease. */
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** The command to run again once the lease is free. */
  readonly again: NextStep;
  /** Returns a sentence on how to free the lease from another holder. Omit if waiting is the only way. */
  readonly adviseOnHolder?: (holder: string) => Promise<string>;
  /** The command that shows the cluster's state after the lease was lost. */
  readonly statusCommand: NextStep;
  /** The current time (ms). The clock must keep advancing while the computer sleeps. */
  readonly now: () => number;
  /** The renewal interval (ms). Default: a third of the lease's duration. */
  readonly heartbeatMs?: number;
}

/** The lease, as seen by the work that runs under it. */
export interface HeldLease {
  /** Aborts when the lease is lost. */
  readonly lost: AbortSignal;
  /** Rejects if the lease was lost. Call it right before every change: another runner may have taken over while this process was suspended. */
  readonly still: () => Promise<void>;
}

/**
 * Runs work outside the engine, such as Terraform, under the cluster's lease.
 * @throws {CommandFailed} (3) if another runner holds the lease or takes it over.
 */
export async function withLease<Value>(
  lease: Lease,
  who: LeaseHolder,
  work: (hold: HeldLease) => Promise<Value>,
): Promise<Value> {
  const answer = await lease.acquire(who.holder, leaseMs);
  if (answer.kind === 'taken') {
    if (await waitForStaleLease(answer, who.say, who.signal)) return withLease(lease, who, work);
    const advice = (await who.adviseOnHolder?.(answer.by)) ?? [];
    throw CommandFailed.of('busy', 3, [takenLine(answer, who.title), advice].flat().join(' '), who.again);
  }
  const holding = new Holding(lease, answer.held, who);
  const beating = holding.beat();
  try {
    return await work({ lost: holding.lost, still: () => holding.still() });
  } catch (error) {
    // If the lease was lost, that is reported as the cause instead of the resulting abort error.
    throw holding.lost.aborted ? holding.lost.reason : error;
  } finally {
    holding.end();
    await beating;
    await lease.release(holding.held).catch(() => undefined);
  }
}

/**
 * Formats the message that another process holds the lease. It includes the holder's start time, which helps to tell a stuck run from a
 * recent one.
 */
function takenLine({ by, until }: { readonly by: string; readonly until: number }, title = 'lease'): string {
  const started = heldSince(by);
  const since = started === null ? '' : ` since ${dateTimeText(started.getTime())}`;
  return `${by} holds the ${title} of this cluster${since}, until ${clockText(until)} at least.`;
}

/** Keeps an acquired lease alive. */
class Holding {
  held: Held;
  readonly #lease: Lease;
  readonly #who: LeaseHolder;
  readonly #lost = new AbortController();
  readonly #done = new AbortController();
  #renewing: Promise<void> | undefined;

  constructor(lease: Lease, held: Held, who: LeaseHolder) {
    this.#lease = lease;
    this.held = held;
    this.#who = who;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  end(): void {
    this.#done.abort();
  }

  async beat(): Promise<void> {
    const signal = AbortSignal.any([this.#done.signal, this.lost]);
    const everyMs = this.#who.heartbeatMs ?? heartbeatMs;
    let hasFailed = false;
    for (;;) {
      await sleep(hasFailed ? everyMs / retrySpeedup : everyMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      const before = this.held;
      await this.#renew();
      hasFailed = this.held === before;
    }
  }

  /**
   * Rejects if the lease was lost. It contacts S3 to renew the lease only after the lease has expired by the local clock. Until then no
   * other process can hold the lease, because it expires later in S3 than it does locally.
   */
  async still(): Promise<void> {
    this.lost.throwIfAborted();
    if (this.#hasRunOut()) await this.#renew();
    this.lost.throwIfAborted();
  }

  #hasRunOut(): boolean {
    return this.#who.now() >= this.held.until;
  }

  /** Renews the lease. Concurrent callers share one request. */
  #renew(): Promise<void> {
    this.#renewing ??= this.#renewOnce().finally(() => (this.#renewing = undefined));
    return this.#renewing;
  }

  async #renewOnce(): Promise<void> {
    const answer = await this.#lease.renew(this.held, leaseMs).catch(() => null);
    if (answer?.kind === 'held') this.held = answer.held;
    else if (answer !== null) this.#lose(answer.by);
    else if (this.#hasRunOut()) this.#lose('nobody');
  }

  #lose(by: string): void {
    const whom =
      by === 'nobody' ? 'the lease has expired, and another run may have taken over' : `${by} took over`;
    this.#lost.abort(
      CommandFailed.of(
        'overtaken',
        3,
        `${whom}; this command makes no further changes.`,
        this.#who.statusCommand,
      ),
    );
  }
}
