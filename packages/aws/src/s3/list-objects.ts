import { paginateListObjectsV2, type S3Client } from '@aws-sdk/client-s3';
import type { ObjectLocation } from './objects.js';

/** The sorted keys of all objects under a prefix; empty if the bucket does not exist. Rejects with S3's other errors. */
export async function listObjects(
  s3: S3Client,
  { bucket: Bucket, prefix: Prefix }: ObjectLocation,
): Promise<readonly string[]> {
  const keys: string[] = [];
  try {
    for await (const { Contents = [] } of paginateListObjectsV2({ client: s3 }, { Bucket, Prefix })) {
      keys.push(...Contents.map(({ Key = '' }) => Key));
    }
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchBucket') return [];
    throw error;
  }
  return keys;
}
