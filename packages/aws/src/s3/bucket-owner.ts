import { HeadBucketCommand, type S3Client } from '@aws-sdk/client-s3';

/**
 * Safety rule: every later request of this client names the account that must own the bucket, and S3 answers 403 if another one does.
 * Bucket names are global, so any account can take a name first and grant access to it.
 * https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-owner-condition.html
 */
export function expectBucketOwner(s3: S3Client, owner: string): void {
  s3.middlewareStack.add(
    (next) => (args) => next({ ...args, input: { ExpectedBucketOwner: owner, ...args.input } }),
    { step: 'initialize', name: 'moult-bucket-owner', override: true },
  );
}

/**
 * Finds out whether an account owns a bucket. S3 answers 403 both for another owner and for a missing permission, so the request is
 * repeated without the owner. `forbidden` means that this failed too.
 */
export async function checkBucketOwner(
  s3: S3Client,
  Bucket: string,
  owner: string,
): Promise<'forbidden' | 'foreign' | 'missing' | 'owned'> {
  const asOwned = await headBucket(s3, Bucket, owner);
  if (asOwned !== 'forbidden') return asOwned === 'found' ? 'owned' : asOwned;
  const asAny = await headBucket(s3, Bucket, undefined);
  return asAny === 'found' ? 'foreign' : asAny;
}

/** The response has no body with an error code, so only its status counts. */
async function headBucket(
  s3: S3Client,
  Bucket: string,
  ExpectedBucketOwner: string | undefined,
): Promise<'forbidden' | 'found' | 'missing'> {
  try {
    await s3.send(new HeadBucketCommand({ Bucket, ExpectedBucketOwner }));
    return 'found';
  } catch (error) {
    const { name, $metadata } = error as Error & {
      readonly $metadata?: { readonly httpStatusCode?: number };
    };
    if ($metadata?.httpStatusCode === 403) return 'forbidden';
    if (name === 'NotFound' || name === 'NoSuchBucket') return 'missing';
    throw error;
  }
}
