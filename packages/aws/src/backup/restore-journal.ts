import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { ObjectLog } from '../s3/object-log.js';
import type { ObjectLocation } from '../s3/objects.js';

/** A stage of a restore. It is recorded before it begins. */
export type RestoreStage = 'create' | 'prepare' | 'stop' | 'load' | 'start' | 'finish' | 'done' | 'abandoned';

/** The completed snapshot of the survivor that a recovery has chosen. */
export interface SurvivorSource {
  readonly node: string;
  readonly snapshot: string;
  readonly sizeGiB: number;
  /** When the snapshot was taken (ISO 8601). It takes the place of a backup's time. */
  readonly at: string;
}

/** The state of a restore whose source is a surviving member. */
export interface SurvivorRecovery {
  /** The nodes that were not known to have lost their data when it began. */
  readonly survivors: readonly string[];
  /** The node that the operator has chosen. */
  readonly named?: string;
  readonly source?: SurvivorSource;
}

/** One event of a restore. */
export interface RestoreEntry {
  /** Identifies the restore. */
  readonly restore: string;
  readonly backup: { readonly environment: string; readonly id: string };
  readonly stage: RestoreStage;
  readonly recovery?: SurvivorRecovery;
  /** Present if the members hold different data from this event until the next `start` or `finish` without it. */
  readonly mixed?: true;
  /** Present if members that load a backup while they run are emptied first, because some were unhealthy. */
  readonly reset?: true;
  readonly by: string;
  /** When the event happened (ISO 8601). */
  readonly at: string;
}

const entrySchema = z.object({
  restore: z.string().regex(/^[a-z0-9-]+$/),
  backup: z.object({ environment: z.string(), id: z.string() }),
  stage: z.enum(['create', 'prepare', 'stop', 'load', 'start', 'finish', 'done', 'abandoned']),
  recovery: z
    .object({
      survivors: z.array(z.string()),
      named: z.string().exactOptional(),
      source: z
        .object({ node: z.string(), snapshot: z.string(), sizeGiB: z.number(), at: z.string() })
        .exactOptional(),
    })
    .exactOptional(),
  mixed: z.literal(true).exactOptional(),
  reset: z.literal(true).exactOptional(),
  by: z.string(),
  at: z.string(),
});

/** The log in S3 of all restores of one cluster. It is deleted together with the cluster's run journals. */
export class S3RestoreJournal extends ObjectLog<RestoreEntry> {
  constructor(s3: S3Client, place: ObjectLocation) {
    super(s3, place, 'journal/restore.json', entrySchema);
  }

  /** Appends an entry. The caller must hold the cluster's lease. Rejects if another entry is added at the same time. */
  async record(entry: RestoreEntry): Promise<void> {
    if ((await this.append(entry, await this.read())) === 'taken')
      throw new Error('Another command has changed the journal of restores.');
  }
}
