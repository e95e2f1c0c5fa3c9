import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { type LogHistory, ObjectLog } from './object-log.js';
import type { ObjectLocation } from './objects.js';

/** One event of a finalization, the irreversible step after an upgrade that commits the cluster to the new version. */
export interface FinalizationEntry {
  /** `begun` is written before the change. `abandoned` ends a finalization that was not carried out. */
  readonly kind: 'begun' | 'finished' | 'abandoned';
  /** The version or feature level that the finalization commits the service to. */
  readonly target: string;
  /** The version that every member ran when the finalization began. */
  readonly serviceVersion: string;
  /** The cluster's last run at the time; null if it had none. */
  readonly run: string | null;
  readonly by: string;
  /** When the event happened (ISO 8601). */
  readonly at: string;
  /** Why the finalization was abandoned. */
  readonly because?: string;
}

/** A cluster's finalization events as they were read from S3, with the ETag for the next write. */
export type FinalizationHistory = LogHistory<FinalizationEntry>;

const entrySchema = z.object({
  kind: z.enum(['begun', 'finished', 'abandoned']),
  target: z.string().min(1),
  serviceVersion: z.string().min(1),
  run: z.string().nullable(),
  by: z.string(),
  at: z.string(),
  because: z.string().exactOptional(),
});

/**
 * The log in S3 of all finalizations of one cluster. It is stored and deleted with the run journals, but is never listed as a run, because
 * it is a single object and they are folders.
 */
export class S3FinalizationJournal extends ObjectLog<FinalizationEntry> {
  constructor(s3: S3Client, place: ObjectLocation) {
    super(s3, place, 'journal/finalization.json', entrySchema);
  }
}
