import type { ClusterConnection } from './connection.js';

/** The rate of a heavy load, and what it needs of a cluster. */
export interface LoadProfile {
  readonly unit: 'bytes' | 'writes';
  /** The aim, in units per second. */
  readonly perSecond: number;
  /** The units in one batch. */
  readonly batchSize: number;
  /** How many batches one writer may have pending. */
  readonly concurrency: number;
  /** The deadline of one batch (ms). */
  readonly deadlineMs: number;
  /** The size of a data volume that holds the load's data, and the log that an absent member needs to catch up. */
  readonly volumeGiB: number;
  /** The `service.settings` that keep members on the local cloud from sizing themselves for the whole host's memory. */
  readonly localSettings?: Readonly<Record<string, number | string>>;
}

/** Writes one batch, and rejects unless the service has acknowledged it. Batches are numbered from 0, across all writers. */
export type LoadWriter = (batch: number, signal: AbortSignal) => Promise<unknown>;

/** The generator for `rehearse --load heavy`. Its writes are counted but not checked, and must overwrite or delete earlier ones. */
export interface HeavyLoad extends LoadProfile {
  /**
   * Creates the load's tables unless they exist, and returns its writers: one for each member, or a single one that follows the leader. They
   * connect as the operator.
   */
  readonly open: (connection: ClusterConnection) => Promise<readonly LoadWriter[]>;
}

/** 2,000 single writes a second. 64 pending writes on each of two members sustain that rate at a latency of 64 ms. */
export const smallWrites: LoadProfile = {
  unit: 'writes',
  perSecond: 2_000,
  batchSize: 1,
  concurrency: 64,
  deadlineMs: 3_000,
  volumeGiB: 4,
};

/** Returns the key and value of a small write. There are 1,000 keys, which bounds the data. Pure. */
export function buildSmallWrite(batch: number): { readonly key: string; readonly value: string } {
  return { key: `rehearsal-load/${String(batch % 1_000)}`, value: String(batch).padStart(64, '0') };
}
