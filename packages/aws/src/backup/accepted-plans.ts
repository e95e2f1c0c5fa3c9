import type { S3Client } from '@aws-sdk/client-s3';
import { entrySchema, type Plan } from '@moult/rolling-upgrade/internal';
import { nameOf } from '../s3/journal.js';
import { type ObjectLocation, Objects } from '../s3/objects.js';
import { readInBatches } from '../s3/read-in-batches.js';
import { listRuns } from '../s3/runs.js';
import { parseRecord } from '../s3/stored-record.js';

/** The plan of a run, and when the run began (ms since the epoch). */
export interface AcceptedPlan {
  readonly run: string;
  readonly plan: Plan;
  readonly at: number;
}

/** The plans of all runs of a cluster, oldest first. Reads only the first entry of each journal. */
export async function readAcceptedPlans(
  s3: S3Client,
  records: ObjectLocation,
): Promise<readonly AcceptedPlan[]> {
  const journals = new Objects(s3, { ...records, prefix: `${records.prefix}journal/` });
  const found = await readInBatches(await listRuns(s3, journals.place), async (run) => {
    const name = `${run}/${nameOf(0)}`;
    const stored = await journals.read(name);
    const entry = stored === null ? null : parseRecord(journals.name(name), stored.body, entrySchema).value;
    return entry?.fact.kind === 'plan-accepted' ? [{ run, plan: entry.fact.plan, at: entry.at }] : [];
  });
  return found.flat().sort((one, other) => one.at - other.at);
}
