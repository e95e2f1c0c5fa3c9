import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { ObjectLog } from '../s3/object-log.js';
import type { ObjectLocation } from '../s3/objects.js';

/** A stage of a restore. It is recorded before it begins. */
export type RestoreStage = 'create' | 'prepare' | 'stop' | 'load' | 'start' | 'finish' | 'done' | 'abandoned';

/** One event of a restore. */
export interface RestoreEntry {
  /** Identifies the restore. */
  readonly restore: string;
  readonly backup: { readonly environment: string; readonly id: string };
  readonly stage: RestoreStage;
  readonly by: string;
  /** When the event happened (ISO 8601). */
  readonly at: string;
}

const entrySchema = z.object({
  restore: z.string().regex(/^[a-z0-9-]+$/),
  backup: z.object({ environment: z.string(), id: z.string() }),
  stage: z.enum(['create', 'prepare', 'stop', 'load', 'start', 'finish', 'done', 'abandoned']),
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
