import { EventEmitter, once, setMaxListeners } from 'node:events';
import { processClock, type TrafficClock } from '@moult/operator/internal/traffic';
import type { ObservedLoad } from '@moult/report/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, HeavyLoad, LoadProfile, LoadWriter } from '@moult/service';

/** The interval (ms) at which due batches start. Writes that start together share their system calls. */
const tickMs = 20;

/** After a pause, the load makes up for at most this much time (ms), so that it never hits a recovering cluster with a burst. */
const backlogMs = 1_000;

/** A writer rests this long (ms) after a failure, so that a stopped member is not dialled thousands of times a second. */
const restMs = 500;

/** The time (ms) for the first acknowledgement, which may need a JVM and the creation of a topic. */
export const firstBatchMs = 120_000;

interface Lane {
  readonly write: LoadWriter;
  pending: number;
  restsUntil: number;
}

/** Sends batches at a profile's rate, and counts the acknowledged ones. It keeps no history, so it can run for any time. */
export class PacedLoad implements Disposable {
  readonly #profile: LoadProfile;
  readonly #clock: TrafficClock;
  readonly #lanes: readonly Lane[];
  /** Emits `begun` at the first acknowledgement, or `error` if none comes. */
  readonly #events = new EventEmitter();
  /** The number of batches that are due. */
  #due = 1;
  #started = 0;
  #acknowledged = 0;
  #tickedAt: number;
  #from: number | null = null;
  #lastError: string | null = null;
  #result: ObservedLoad | undefined;
  #cancelTick: () => void = () => undefined;

  constructor(profile: LoadProfile, writers: readonly LoadWriter[], clock: TrafficClock = processClock) {
    this.#profile = profile;
    this.#clock = clock;
    this.#lanes = writers.map((write) => ({ write, pending: 0, restsUntil: 0 }));
    this.#tickedAt = clock.now();
    this.#tick();
  }

  /** Resolves at the first acknowledgement, with which the measurement begins. If none comes, it stops the load and rejects. */
  async awaitFirstBatch(): Promise<void> {
    if (this.#from !== null) return;
    const cancel = this.#clock.after(firstBatchMs, () => {
      const because = this.stop().lastError ?? 'no response';
      this.#events.emit('error', new Error(`No write of the heavy load was acknowledged: ${because}`));
    });
    await once(this.#events, 'begun').finally(cancel);
  }

  /** Starts no further batch, and returns the rate. Pending batches end by their deadline, and do not count. */
  stop(): ObservedLoad {
    this.#cancelTick();
    const { unit, perSecond, batchSize } = this.#profile;
    const seconds = (this.#clock.now() - (this.#from ?? Infinity)) / 1000;
    return (this.#result ??= {
      unit,
      aimPerSecond: perSecond,
      reachedPerSecond: seconds > 0 ? Math.floor((this.#acknowledged * batchSize) / seconds) : 0,
      lastError: this.#lastError,
    });
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  #tick(): void {
    const { perSecond, batchSize, deadlineMs } = this.#profile;
    const now = this.#clock.now();
    const batchesPerMs = perSecond / batchSize / 1000;
    this.#due = Math.min(this.#due + (now - this.#tickedAt) * batchesPerMs, 1 + backlogMs * batchesPerMs);
    this.#tickedAt = now;
    let signal: AbortSignal | undefined;
    for (; this.#due >= 1; this.#due -= 1) {
      const lane = this.#chooseLane(now);
      if (lane === undefined) break;
      void this.#send(lane, (signal ??= createSharedDeadline(deadlineMs)));
    }
    this.#cancelTick = this.#clock.after(tickMs, () => this.#tick());
  }

  /** The writer with the fewest pending batches, so that the others take over the share of a slow member. */
  #chooseLane(now: number): Lane | undefined {
    return this.#lanes
      .filter(({ pending, restsUntil }) => pending < this.#profile.concurrency && restsUntil <= now)
      .sort((one, other) => one.pending - other.pending)[0];
  }

  async #send(lane: Lane, signal: AbortSignal): Promise<void> {
    const batch = this.#started;
    this.#started += 1;
    const isMeasured = this.#from !== null;
    lane.pending += 1;
    try {
      await lane.write(batch, signal);
      if (isMeasured) this.#acknowledged += 1;
      else if (this.#from === null) this.#beginMeasurement();
    } catch (error) {
      this.#lastError = errorMessage(error);
      lane.restsUntil = this.#clock.now() + restMs;
    } finally {
      lane.pending -= 1;
    }
  }

  /** The batches that were sent or became due before this moment do not count, because they would raise the rate above the aim. */
  #beginMeasurement(): void {
    this.#from = this.#clock.now();
    this.#due = Math.min(this.#due, 1);
    this.#events.emit('begun');
  }
}

/** The batches of one tick share a signal, because a timer for each write would cost as much as the write. */
function createSharedDeadline(ms: number): AbortSignal {
  const signal = AbortSignal.timeout(ms);
  setMaxListeners(0, signal);
  return signal;
}

/** Starts a service's heavy load on a cluster, and resolves at its first acknowledgement. Rejects if none comes. */
export async function startLoad(generator: HeavyLoad, connection: ClusterConnection): Promise<PacedLoad> {
  const load = new PacedLoad(generator, await generator.open(connection));
  await load.awaitFirstBatch();
  return load;
}
