import { CreateBucketCommand, HeadBucketCommand, type S3Client } from '@aws-sdk/client-s3';

/** Whether a bucket exists. Rejects if access to it is denied. */
async function bucketExists(s3: S3Client, Bucket: string): Promise<boolean> {
  try {
    await s3.send(new HeadBucketCommand({ Bucket }));
    return true;
  } catch (error) {
    if (error instanceof Error && (error.name === 'NotFound' || error.name === 'NoSuchBucket')) return false;
    throw error;
  }
}

/** Creates a bucket unless it exists. It is for local clouds; on AWS, the state bucket has its own Terraform stack. */
export async function ensureBucket(s3: S3Client, Bucket: string): Promise<void> {
  if (await bucketExists(s3, Bucket)) return;
  try {
    await s3.send(new CreateBucketCommand({ Bucket }));
  } catch (error) {
    if (!(error instanceof Error && error.name === 'BucketAlreadyOwnedByYou')) throw error;
  }
}
