import type { EtcdClient } from '../client/client.js';
import { hashRound } from '../gather/hash-round.js';
import type { HashSeen, MemberReport } from '../gather/seen.js';
import type { DriverContext } from './options.js';

/** The data hashes of all members from one round of queries, with the round's start time and duration. */
interface Round {
  readonly at: number;
  readonly tookMs: number;
  /** Identifies the members that responded, with their versions. The cached hashes are reused only while this stays the same. */
  readonly who: string;
  readonly hashes: readonly HashSeen[];
}

/**
 * Hashing reads all of a member's data, and a run observes once a second. A round's result is therefore reused for twenty times its
 * duration, so that at most a twentieth of a member's time goes into hashing.
 */
const pauseFactor = 20;

/** The maximum age of a cached hash of a member's data (ms). After that it is computed again, however long that takes. */
const maxAgeMs = 30_000;

/** Rate-limits the hashing of members' data by reusing the last round's result. */
export class HashTurns {
  readonly #context: DriverContext;
  #last: Round | null = null;

  constructor(context: DriverContext) {
    this.#context = context;
  }

  async next(
    clients: readonly (EtcdClient | null)[],
    reports: readonly MemberReport[],
  ): Promise<readonly HashSeen[]> {
    const { now, callMs } = this.#context;
    const who = reports.map(responderKey).join(' ');
    const last = this.#last;
    if (last !== null && last.who === who && holds(last, now())) return last.hashes;
    const began = now();
    // Use half of the call's deadline, because the status queries have used part of it.
    const hashes = await hashRound(clients, reports, { deadlineMs: Math.floor(callMs / 2) });
    this.#last = { at: began, tookMs: now() - began, who, hashes };
    return hashes;
  }
}

function holds({ at, tookMs }: Round, now: number): boolean {
  return now - at < Math.min(maxAgeMs, tookMs * pauseFactor);
}

function responderKey({ label, answer }: MemberReport): string {
  return answer.kind === 'silent' ? `${label}:silent` : `${label}:${answer.status.version}`;
}
