import type { ServiceRules } from '@moult/rolling-upgrade';
import type { SnapshotStore } from '../snapshot/store.js';

/** The inputs of a driver. */
export interface DriverOptions<Client> {
  readonly rules: ServiceRules;
  /** The cluster's nodes, by the names their members have. */
  readonly nodes: readonly string[];
  /**
   * A client of the node's current member; rejects if it is unreachable. Called for every use, because the node's instance changes.
   */
  readonly connect: (node: string, signal: AbortSignal) => Promise<Client>;
  readonly snapshots: SnapshotStore;
  /** Returns the current time in milliseconds since the epoch. */
  readonly now: () => number;
  /** The timeout of each driver function in milliseconds. Keep it below the engine's `settings.callMs`. */
  readonly callMs?: number;
  /** The key prefix of the sentinels, the marker keys that prove a member kept its data. */
  readonly prefix?: string;
}

/** A driver's limits, with defaults applied. */
export interface DriverLimits {
  readonly callMs: number;
  readonly prefix: string;
  /** Deadline of one query to one member, in milliseconds. */
  readonly questionMs: number;
}

/** A driver's inputs and limits. */
export type DriverContext<Client> = Required<DriverOptions<Client>> & DriverLimits;

/**
 * The default timeout of a driver call (ms). It is below the engine's 20 s, so that the driver reports the cause before the engine times
 * out.
 */
const defaultCallMs = 15_000;

/**
 * Completes a driver's options with defaults and a per-query deadline. `rounds` is the number of consecutive queries in one health check;
 * the deadline is chosen so that all of them fit into `callMs`.
 */
export function contextOf<Options extends object>(
  options: Options & Pick<DriverOptions<never>, 'callMs' | 'prefix'>,
  rounds: number,
): Options & DriverLimits {
  const callMs = options.callMs ?? defaultCallMs;
  return {
    ...options,
    callMs,
    prefix: options.prefix ?? 'moult/sentinel/',
    questionMs: Math.min(2_000, Math.floor(callMs / (rounds + 1))),
  };
}
