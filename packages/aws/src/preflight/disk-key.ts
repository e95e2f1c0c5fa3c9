import {
  type EC2Client,
  GetEbsDefaultKmsKeyIdCommand,
  GetEbsEncryptionByDefaultCommand,
} from '@aws-sdk/client-ec2';
import { readIfAllowed } from '../ec2/instance-settings.js';

/** A customer-managed KMS key that is the account's default for EBS encryption. */
export interface DiskKey {
  readonly arn: string;
  /** Which volumes the key encrypts. `all`: every new volume. `asked`: only those that request encryption, as a cluster's volumes always do. */
  readonly encrypts: 'all' | 'asked';
}

/**
 * The account's default KMS key for EBS. Null if it is the AWS-managed key, which needs no permissions. Undefined if the read is denied, as
 * it is by the operator policy, which has no room for it.
 * https://docs.aws.amazon.com/cli/latest/reference/ec2/get-ebs-default-kms-key-id.html
 */
export async function readDiskKey(ec2: EC2Client): Promise<DiskKey | null | undefined> {
  const [key, byDefault] = await Promise.all([
    readIfAllowed(ec2.send(new GetEbsDefaultKmsKeyIdCommand({}))),
    // The KMS key is reported even if this read is denied, because the "encryption by default" setting only determines whether the key also
    // applies to images.
    readIfAllowed(ec2.send(new GetEbsEncryptionByDefaultCommand({}))),
  ]);
  if (key === undefined) return undefined;
  const { KmsKeyId: arn = 'alias/aws/ebs' } = key;
  if (arn.endsWith('alias/aws/ebs')) return null;
  return { arn, encrypts: byDefault?.EbsEncryptionByDefault === true ? 'all' : 'asked' };
}
