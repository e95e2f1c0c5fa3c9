import type { S3Client } from '@aws-sdk/client-s3';
import { entrySchema, type Plan } from '@moult/rolling-upgrade/internal';
import { listObjects, type ObjectLocation, Objects } from '../s3/objects.js';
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
  const found: AcceptedPlan[] = [];
  for (const key of (await listObjects(s3, journals.place)).filter((one) => /\/0+\.json$/.test(one))) {
    const name = key.slice(journals.place.prefix.length);
    const stored = await journals.read(name);
    const entry = stored === null ? null : parseRecord(journals.name(name), stored.body, entrySchema).value;
    const run = key.split('/').at(-2) ?? '';
    if (entry?.fact.kind === 'plan-accepted') found.push({ run, plan: entry.fact.plan, at: entry.at });
  }
  return found.sort((one, other) => one.at - other.at);
}
