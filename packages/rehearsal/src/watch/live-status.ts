import type { TrafficClock } from '@moult/operator/internal/traffic';
import type { KvTarget, QuorumAnswer, QuorumProbe } from '@moult/service';

/** The window over which the write rate is calculated (ms). */
export const rateMs = 2_000;

/** A longer time without an acknowledged write (ms) is a disturbance. The clients send about twenty writes in it. */
const pauseMs = 500;

/** A member's latest response. `answer` is null if it was unreachable. */
interface MemberResponse {
  readonly at: number;
  readonly answer: QuorumAnswer | null;
}

/** The latest status, for the terminal and for scenarios that wait for members. No check uses it. */
export interface LiveStatus {
  /** When the status was taken (epoch ms). */
  readonly at: number;
  /** The latest response of each node. */
  readonly said: ReadonlyMap<string, MemberResponse>;
  /** The number of writes acknowledged within {@link rateMs}. */
  readonly acknowledged: number;
  /** When the last write was acknowledged; null before the first. */
  readonly last: number | null;
  /** The longest time between two acknowledged writes (ms). */
  readonly longestMs: number;
  /** When a member last missed a query, or writes last paused (epoch ms). */
  readonly disturbedAt: number;
}

/** The status before the first response. */
export const noLiveStatus: LiveStatus = {
  at: 0,
  said: new Map(),
  acknowledged: 0,
  last: null,
  longestMs: 0,
  disturbedAt: Infinity,
};

/** Collects the live status from the clients and the sampler. */
export class LiveWatch {
  readonly #clock: TrafficClock;
  readonly #said = new Map<string, MemberResponse>();
  readonly #acknowledged: number[] = [];
  #last: number | null = null;
  #longestMs = 0;
  #disturbedAt = 0;

  constructor(clock: TrafficClock) {
    this.#clock = clock;
  }

  /** Wraps a member's client to record every acknowledged write. */
  observeWrites(target: KvTarget): KvTarget {
    return {
      member: target.member,
      put: async (key, value, signal) => {
        const answer = await target.put(key, value, signal);
        if (answer.kind === 'ok') this.noteWrite();
        return answer;
      },
      cas: async (key, value, expected, signal) => {
        const answer = await target.cas(key, value, expected, signal);
        if (answer.kind === 'ok' && answer.result) this.noteWrite();
        return answer;
      },
      delete: async (key, signal) => {
        const answer = await target.delete(key, signal);
        if (answer.kind === 'ok') this.noteWrite();
        return answer;
      },
      get: (key, whose, signal) => target.get(key, whose, signal),
    };
  }

  /** Wraps a quorum probe to record every response. */
  observeSamples(quorumProbe: QuorumProbe): QuorumProbe {
    return {
      node: quorumProbe.node,
      look: async (signal) => {
        const answer = await quorumProbe.look(signal);
        const word = { at: this.#clock.now(), answer: answer.kind === 'ok' ? answer.result : null };
        this.#said.set(quorumProbe.node, word);
        if (word.answer === null) this.#disturbedAt = word.at;
        return answer;
      },
    };
  }

  /** The current status. */
  seen(): LiveStatus {
    const at = this.#clock.now();
    this.#forget(at);
    this.#recordPause(at);
    const acknowledged = this.#acknowledged.length;
    return {
      at,
      said: this.#said,
      acknowledged,
      last: this.#last,
      longestMs: this.#longestMs,
      disturbedAt: this.#disturbedAt,
    };
  }

  /** Records an acknowledged write. */
  noteWrite(): void {
    const now = this.#clock.now();
    if (this.#last !== null) this.#longestMs = Math.max(this.#longestMs, now - this.#last);
    this.#recordPause(now);
    this.#last = now;
    this.#acknowledged.push(now);
    this.#forget(now);
  }

  #recordPause(now: number): void {
    if (this.#last === null || now - this.#last > pauseMs) this.#disturbedAt = now;
  }

  #forget(now: number): void {
    while ((this.#acknowledged[0] ?? now) < now - rateMs) this.#acknowledged.shift();
  }
}
