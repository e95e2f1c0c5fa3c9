import {
  DeleteObjectCommand,
  DeleteObjectsCommand,
  paginateListObjectsV2,
  type S3Client,
} from '@aws-sdk/client-s3';
import type { ObjectLocation } from './objects.js';

/** Deletes one object. Idempotent. Rejects with S3's error. */
export async function removeObject(
  s3: S3Client,
  { bucket: Bucket, key: Key }: { readonly bucket: string; readonly key: string },
): Promise<void> {
  await s3.send(new DeleteObjectCommand({ Bucket, Key }));
}

/** Deletes every object under a prefix except the keys in `keep`, in batches of a thousand, and returns their number. */
export async function removeObjects(
  s3: S3Client,
  { bucket: Bucket, prefix: Prefix }: ObjectLocation,
  keep?: string | readonly string[],
): Promise<number> {
  let removed = 0;
  for await (const { Contents = [] } of paginateListObjectsV2({ client: s3 }, { Bucket, Prefix })) {
    const Objects = Contents.map(({ Key = '' }) => ({ Key })).filter(
      ({ Key }) => ![keep].flat().includes(Key),
    );
    if (Objects.length === 0) continue;
    const { Errors = [] } = await s3.send(
      new DeleteObjectsCommand({ Bucket, Delete: { Objects, Quiet: true } }),
    );
    const [first] = Errors;
    if (first !== undefined)
      throw new Error(`s3://${Bucket}/${first.Key ?? ''} was not deleted: ${first.Message ?? ''}`);
    removed += Objects.length;
  }
  return removed;
}
