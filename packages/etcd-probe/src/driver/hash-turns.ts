import { linkedSignal, Saves } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import { hashRound } from '../gather/hash-round.js';
import type { ObservedHash, MemberReport } from '../gather/observation.js';
import type { DriverContext } from './options.js';

/** The data hashes of all members from one round of queries, with the round's end time and duration. */
interface Round {
  readonly at: number;
  readonly tookMs: number;
  readonly hashes: readonly ObservedHash[];
}

/** The rounds of one set of responding members. Safety rule: no hash is reused after a member was unreachable or has changed its version. */
interface Rounds {
  readonly who: string;
  readonly running: Saves<Round>;
  readonly ended: AbortController;
  last?: Round;
}

/**
 * Hashing reads all of a member's data, and a run observes once a second. A round's result is therefore reused for twenty times its
 * duration, so that at most a twentieth of a member's time goes into hashing.
 */
const pauseFactor = 20;

/** The maximum age of a cached hash of a member's data (ms). After that it is computed again, however long that takes. */
const maxAgeMs = 30_000;

/** The deadline of one hash (ms), which reports no progress. It covers 8 GiB, the largest recommended quota, at 15 MiB/s. */
const deadlineMs = 600_000;

/** How long later observations wait for hashes (ms). Longer waits would make their other results stale. */
const refreshMs = 1_000;

/** Hashes the members' data in the background, and limits that work by reusing the last round's result. */
export class HashTurns {
  readonly #context: Pick<DriverContext, 'callMs' | 'now'>;
  #rounds: Rounds | undefined;

  constructor(context: Pick<DriverContext, 'callMs' | 'now'>) {
    this.#context = context;
  }

  async next(
    clients: readonly (EtcdClient | null)[],
    reports: readonly MemberReport[],
  ): Promise<readonly ObservedHash[]> {
    const { now, callMs } = this.#context;
    const who = reports.map(responderKey).join(' ');
    // The first wait gets half of the call's deadline, because the status queries have used part of it.
    const waitMs = this.#rounds?.who === who ? Math.min(refreshMs, callMs / 2) : callMs / 2;
    if (this.#rounds?.who !== who) {
      this.#rounds?.ended.abort();
      this.#rounds = { who, running: new Saves(), ended: new AbortController() };
    }
    const rounds = this.#rounds;
    if (rounds.last !== undefined && holds(rounds.last, now())) return rounds.last.hashes;
    const hash = async (): Promise<Round> => {
      const began = now();
      const hashes = await hashRound(clients, reports, { deadlineMs, signal: rounds.ended.signal });
      return (rounds.last = { at: now(), tookMs: now() - began, hashes });
    };
    const { signal, release } = linkedSignal(undefined, waitMs);
    await rounds.running.next(who, hash, signal).then(release, release);
    return (
      rounds.last?.hashes ?? reports.map(() => ({ kind: 'unread', because: 'it is still being computed' }))
    );
  }
}

function holds({ at, tookMs }: Round, now: number): boolean {
  return now - at < Math.min(maxAgeMs, tookMs * pauseFactor);
}

function responderKey({ label, answer }: MemberReport): string {
  return answer.kind === 'silent' ? `${label}:silent` : `${label}:${answer.status.version}`;
}
