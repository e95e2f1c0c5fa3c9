import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { ObjectLog } from './object-log.js';
import type { ObjectLocation } from './objects.js';

const kinds = [
  'begun',
  'checked',
  'step',
  'verified',
  'paused',
  'halted',
  'resumed',
  'aborted',
  'finished',
] as const;

/** One event of a change of cluster settings, which restarts the members in turn. */
export interface SettingsEntry {
  /**
   * `step` is written before the step is performed, and `verified` once the checks after its restart have passed. `aborted` is a
   * request, which `finished` follows. `halted` follows a step that has failed.
   */
  readonly kind: (typeof kinds)[number];
  readonly says: string;
  /** The node that restarts, or that is checked. */
  readonly node?: string;
  /** The names of the settings that a step applies. */
  readonly parameters?: readonly string[];
  /** The name of the check that has passed, or that has paused the change. */
  readonly check?: string;
  /** The cluster's last run at the time; null if it had none. */
  readonly run: string | null;
  readonly by: string;
  /** When the event happened (ISO 8601). */
  readonly at: string;
}

const entrySchema = z.object({
  kind: z.enum(kinds),
  says: z.string(),
  node: z.string().exactOptional(),
  parameters: z.array(z.string()).exactOptional(),
  check: z.string().exactOptional(),
  run: z.string().nullable(),
  by: z.string(),
  at: z.string(),
});

/** The log in S3 of all changes of one cluster's settings. It is deleted together with the cluster's run journals. */
export class S3SettingsJournal extends ObjectLog<SettingsEntry> {
  constructor(s3: S3Client, place: ObjectLocation) {
    super(s3, place, 'journal/settings.json', entrySchema);
  }
}
