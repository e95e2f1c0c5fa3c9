import { PutObjectCommand } from '@aws-sdk/client-s3';
import type { RunRecord } from '@moult/aws/internal';
import { readObject } from '../account/read-object.js';
import type { ObservedRun, RunRecords } from './current-run.js';

const name = 'reported-restart';

/** Records that a command has told the operator the end of this restart. */
export async function recordReportedRestart({ s3, place }: RunRecords, run: string): Promise<void> {
  await s3.send(new PutObjectCommand({ Bucket: place.bucket, Key: place.prefix + name, Body: run }));
}

/** The last run, if it is a restart that has completed, and whose command has died before it could say so. */
export async function findUnreportedRestart(
  { s3, place }: RunRecords,
  { pointer: { record }, progress: { phase } }: ObservedRun,
): Promise<RunRecord | null> {
  if (record?.purpose !== 'restart' || phase.kind !== 'finished' || phase.outcome !== 'done') return null;
  return (await readObject(s3, place.bucket, place.prefix + name)) === record.run ? null : record;
}
