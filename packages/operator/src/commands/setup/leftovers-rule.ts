import {
  GetBucketLifecycleConfigurationCommand,
  type GetBucketLifecycleConfigurationOutput,
  type LifecycleRule,
  PutBucketLifecycleConfigurationCommand,
  type S3Client,
} from '@aws-sdk/client-s3';
import { leftoversRule } from '@moult/cluster-stack/internal';

/** A rule as S3 returns it. It may still have the `Prefix` that the SDK marks as deprecated. */
type StoredRule = Omit<LifecycleRule, 'Prefix'> & { readonly Prefix?: string | undefined };

/** The bucket's lifecycle configuration, or null if S3 reports that it has none. Rejects with S3's other errors. */
export async function readLifecycle(
  s3: S3Client,
  Bucket: string,
): Promise<GetBucketLifecycleConfigurationOutput | null> {
  try {
    return await s3.send(new GetBucketLifecycleConfigurationCommand({ Bucket }));
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchLifecycleConfiguration') return null;
    throw error;
  }
}

/**
 * Adds the rule for leftovers to an existing lifecycle configuration, whose rules Terraform ignores. Returns whether it did. A bucket
 * without a configuration gets the rule from Terraform, and a rule that its owner has edited or disabled is not changed.
 */
export async function addLeftoversRule(s3: S3Client, Bucket: string): Promise<boolean> {
  const lifecycle = await readLifecycle(s3, Bucket);
  if (lifecycle === null) return false;
  const { Rules = [], TransitionDefaultMinimumObjectSize } = lifecycle;
  const { id, prefix, uploadDays } = leftoversRule;
  if (Rules.some(({ ID }) => ID === id)) return false;
  const added: LifecycleRule = {
    ID: id,
    Status: 'Enabled',
    Filter: { Prefix: prefix },
    Expiration: { ExpiredObjectDeleteMarker: true },
    AbortIncompleteMultipartUpload: { DaysAfterInitiation: uploadDays },
  };
  // Safety rule: the request replaces the whole configuration, so it repeats everything that the bucket's owner has set.
  await s3.send(
    new PutBucketLifecycleConfigurationCommand({
      Bucket,
      LifecycleConfiguration: { Rules: [...Rules.map(withFilter), added] },
      TransitionDefaultMinimumObjectSize,
    }),
  );
  return true;
}

/** S3 refuses a configuration that mixes filters with the older `Prefix` of a rule, so such a prefix becomes an equivalent filter. */
function withFilter({ Prefix = '', ...rest }: StoredRule): LifecycleRule {
  return { ...rest, Filter: rest.Filter ?? { Prefix } };
}
