import { paginateListObjectsV2, type S3Client } from '@aws-sdk/client-s3';
import type { ObjectLocation } from './objects.js';

/**
 * The sorted names of the runs that have a journal under a prefix. Names start with the run's start time, so the last is the newest.
 * Rejects with S3's error.
 */
export async function listRuns(s3: S3Client, place: ObjectLocation): Promise<readonly string[]> {
  const { bucket: Bucket, prefix: Prefix } = place;
  const names: string[] = [];
  const which = { Bucket, Prefix, Delimiter: '/' };
  for await (const { CommonPrefixes = [] } of paginateListObjectsV2({ client: s3 }, which)) {
    names.push(...CommonPrefixes.map(({ Prefix: folder = '' }) => folder.slice(Prefix.length, -1)));
  }
  return names.sort();
}
