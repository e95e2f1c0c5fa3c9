import type { S3Client } from '@aws-sdk/client-s3';
import { listFolder, type ObjectLocation } from './objects.js';

/**
 * The sorted names of the runs that have a journal under a prefix. Names start with the run's start time, so the last is the newest.
 * Rejects with S3's error.
 */
export async function listRuns(s3: S3Client, place: ObjectLocation): Promise<readonly string[]> {
  const { folders } = await listFolder(s3, place);
  return folders.map((folder) => folder.slice(place.prefix.length, -1)).sort();
}
