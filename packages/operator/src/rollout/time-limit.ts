import { defaultMemberMs } from '@moult/member-probe/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, MemberTiming, ServiceDefinition } from '@moult/service';
import { emptyObservation } from './members.js';

/**
 * The time beyond one `memberMs` (ms) by which the members must be observed, and by which all further queries must end. The rest of the
 * promised 15 s is for the start of the process and for AWS.
 */
const observationMs = 7_000;
const totalMs = 11_000;

/** The round trips that each of these two stages adds at a distance: an SSH login, and several queries in sequence. */
const stageRoundTrips = 48;

/** Work was abandoned at the end of a {@link TimeLimit}. */
export class TimeLimitReached extends Error {
  override readonly name = 'TimeLimitReached';

  constructor() {
    super("no answer within this command's time limit");
  }
}

/**
 * Limits the time that `status` waits for members, however many are down. It counts from the first connection. Once all members have
 * proved healthy, the remaining checks keep their own deadlines, because a large archive may need longer.
 */
export class TimeLimit {
  #timing: Pick<MemberTiming, 'roundTripMs'> = {};
  /** When one `memberMs` has passed. */
  #memberEndsAt = Infinity;
  #stage: 'observing' | 'checking' | 'lifted' = 'observing';
  /** The number of calls to AWS that are in progress, and when the first of them began. */
  readonly #excluded = { calls: 0, since: 0 };
  #observation: Promise<Observation> | undefined;

  /** The time (ms) until the end of the current stage. Negative after it. */
  readonly remainingMs = (): number => {
    if (this.#stage === 'lifted') return Infinity;
    const travelMs = stageRoundTrips * (this.#timing.roundTripMs?.() ?? 0);
    const extraMs = this.#stage === 'observing' ? observationMs + travelMs : totalMs + 2 * travelMs;
    const { calls, since } = this.#excluded;
    return this.#memberEndsAt + extraMs - (calls > 0 ? since : Date.now());
  };

  /** Returns a connection whose queries and scripts end with the limit. The first call starts the limit. */
  apply(connection: ClusterConnection, service: Pick<ServiceDefinition, 'rules'>): ClusterConnection {
    if (this.#memberEndsAt === Infinity) {
      const { queryMs = defaultMemberMs } = service.rules(emptyObservation, '').traits;
      this.#memberEndsAt = Date.now() + (connection.memberMs ?? queryMs);
      this.#timing = connection;
    }
    const { run } = connection;
    const limited = {
      ...connection,
      remainingMs: this.remainingMs,
      secrets: () => this.exclude(connection.secrets()),
    };
    if (run === undefined) return limited;
    return {
      ...limited,
      run: (node, script) => {
        const deadlineMs = Math.max(1, Math.min(script.deadlineMs, this.remainingMs()));
        return this.limit(run(node, { ...script, deadlineMs }));
      },
    };
  }

  /** Stops the clock during a call to AWS. Otherwise, throttling would leave no time for the members, and healthy ones would seem unreachable. */
  async exclude<Value>(call: Promise<Value>): Promise<Value> {
    const excluded = this.#excluded;
    if (excluded.calls === 0) excluded.since = Date.now();
    excluded.calls += 1;
    try {
      return await call;
    } finally {
      excluded.calls -= 1;
      if (excluded.calls === 0) this.#memberEndsAt += Date.now() - excluded.since;
    }
  }

  /**
   * Waits for `work` until `offsetMs` after the end of the current stage, and then abandons it.
   * @throws {TimeLimitReached}
   */
  async limit<Value>(work: Promise<Value>, offsetMs = 0): Promise<Value> {
    const { promise: expiry, reject } = Promise.withResolvers<never>();
    let timer: NodeJS.Timeout | undefined;
    // The end moves once the round trip has been measured.
    const check = (): void => {
      const leftMs = this.remainingMs();
      if (leftMs === Infinity) return;
      if (leftMs + offsetMs > 0) timer = setTimeout(check, leftMs + offsetMs);
      else reject(new TimeLimitReached());
    };
    check();
    return Promise.race([work, expiry]).finally(() => clearTimeout(timer));
  }

  /** Ends the stage of the observation. */
  beginChecks({ service }: Observation): void {
    const isHealthy = service.members.every(({ answer }) => answer.kind === 'answered' && answer.healthy);
    this.#stage = isHealthy ? 'lifted' : 'checking';
  }

  /** Makes only the first observation, and gives its result to later callers, which would wait for the same members again. */
  observeOnce(observe: () => Promise<Observation>): Promise<Observation> {
    this.#observation ??= observe();
    return this.#observation;
  }
}
