import { setTimeout as sleep } from 'node:timers/promises';
import { clockText, dateTimeText, type Held, type Lease } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { heldSince, waitForStaleLease } from './stale-lease.js';

/** Matches the engine's lease: another runner can take over a minute after one dies. */
const leaseMs = 60_000;

/** A third of the lease, which tolerates two lost heartbeats. */
const heartbeatMs = leaseMs / 3;

/** The process that acquires a lease, and the commands for its messages. */
export interface LeaseHolder {
  readonly holder: string;
  /** Aborts the wait for a dead holder's lease. */
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** The command to run again once the lease is free. */
  readonly again: string;
  /** The command that shows the cluster's state after the lease was lost. */
  readonly look: string;
  /** Milliseconds; must count the time a computer sleeps. */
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
    throw CommandFailed.of('busy', 3, takenLine(answer), who.again);
  }
  const holding = new Holding(lease, answer.held, who);
  const beating = holding.beat();
  try {
    return await work({ lost: holding.lost, still: () => holding.still() });
  } catch (error) {
    // The lost lease is the cause, not the work's abort error.
    throw holding.lost.aborted ? holding.lost.reason : error;
  } finally {
    holding.end();
    await beating;
    await lease.release(holding.held).catch(() => undefined);
  }
}

/** Names the holder, its start time and the lease's expiry. The start time helps to tell a stuck run from a recent one. */
function takenLine({ by, until }: { readonly by: string; readonly until: number }): string {
  const started = heldSince(by);
  const since = started === null ? '' : ` since ${dateTimeText(started.getTime())}`;
  return `${by} holds the lease of this cluster${since}, until ${clockText(until)} at least.`;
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
    for (;;) {
      await sleep(everyMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      await this.#renew();
    }
  }

  /** No other runner can hold the lease before it expires by the local clock: the store considers it expired later than this process does. */
  async still(): Promise<void> {
    this.lost.throwIfAborted();
    if (this.#hasRunOut()) await this.#renew();
    this.lost.throwIfAborted();
  }

  #hasRunOut(): boolean {
    return this.#who.now() >= this.held.until;
  }

  /** Concurrent callers share one renewal. */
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
      CommandFailed.of('overtaken', 3, `${whom}; this command makes no further changes.`, this.#who.look),
    );
  }
}
