import type { S3Client } from '@aws-sdk/client-s3';
import { listObjects } from '@moult/aws/internal';

/** Lists an environment's leftover Terraform state, journals, pinned host keys and leases in the state bucket. */
export async function listStateLeftovers(
  s3: S3Client,
  { bucket, environment }: { readonly bucket: string; readonly environment: string },
): Promise<readonly string[]> {
  const prefixes = [`terraform/${environment}/`, `moult/${environment}/`];
  const listed = await Promise.all(prefixes.map((prefix) => listObjects(s3, { bucket, prefix })));
  return listed.flat().map((key) => `state object ${key}`);
}
