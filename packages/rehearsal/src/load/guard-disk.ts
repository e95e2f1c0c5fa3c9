import type { TrafficClock } from '@moult/operator/internal/traffic';
import type { ObservedLoad } from '@moult/report/internal';

/** The free space (GiB) at which the load stops. Three members write 60 MB/s of logs, and as much data at each checkpoint. */
const reserveGiB = 5;

const everyMs = 1_000;

/** A running load. Disposal ends the checks, but not the load. */
export interface GuardedLoad extends Disposable {
  stop(): Promise<ObservedLoad>;
}

/**
 * Safety rule: stops a load before it fills the host's disk, on which the local cloud's sparse volumes grow with every write. The rate
 * stays the mean over the whole time, so a load that was stopped early gives no verdict.
 */
export function guardDisk(
  stopLoad: () => Promise<ObservedLoad>,
  readFreeBytes: () => number,
  clock: TrafficClock,
): GuardedLoad {
  const began = clock.now();
  let early: { readonly at: number; readonly load: Promise<ObservedLoad> } | undefined;
  const check = (): void => {
    if (readFreeBytes() >= reserveGiB * 2 ** 30) cancel = clock.after(everyMs, check);
    else {
      early = { at: clock.now(), load: stopLoad() };
      // `stop` reports a failure.
      early.load.catch(() => undefined);
    }
  };
  let cancel = clock.after(everyMs, check);
  return {
    stop: async () => {
      cancel();
      if (early === undefined) return stopLoad();
      const share = (early.at - began) / (clock.now() - began);
      const load = await early.load;
      return {
        ...load,
        reachedPerSecond: Math.floor(load.reachedPerSecond * share),
        lastError: `the load was stopped, because the host's disk had less than ${String(reserveGiB)} GiB free`,
      };
    },
    [Symbol.dispose]: () => cancel(),
  };
}
