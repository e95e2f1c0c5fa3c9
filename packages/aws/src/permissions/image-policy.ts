import { tagKeys } from '../ec2/tags.js';
import type { PolicyDocument } from './policy-document.js';

/** The images that a policy is for. */
interface ImageScope {
  readonly partition: string;
  /** The region in which the cluster runs. */
  readonly region: string;
  /** The name of the cluster's images: the value of their tag `moult:image`. */
  readonly image: string;
  /** The ARNs of the customer-managed keys of the original and of the copy. */
  readonly kmsKeys: readonly string[];
}

/**
 * The policy to copy and tag a pinned image, and to use its keys. It is separate because the operator's policy has no room for it. Pure.
 * https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
export function imagePolicy({ partition, region, image, kmsKeys }: ImageScope): PolicyDocument {
  const imagesIn = (where: string): readonly string[] =>
    ['image', 'snapshot'].map((type) => `arn:${partition}:ec2:${where}::${type}/*`);
  const tagging = { Effect: 'Allow', Action: ['ec2:CreateTags'], Resource: imagesIn(region) } as const;
  const keys = [...new Set(kmsKeys)].flatMap((arn) => diskKeyPolicy(arn).Statement);
  return {
    Version: '2012-10-17',
    Statement: [
      { Sid: 'FindImage', Effect: 'Allow', Action: ['ec2:DescribeImages'], Resource: ['*'] },
      // The original may be in any region, and the tags of another account's image are invisible.
      { Sid: 'CopyImage', Effect: 'Allow', Action: ['ec2:CopyImage'], Resource: imagesIn('*') },
      { Sid: 'TagCopy', ...tagging, Condition: { StringEquals: { 'ec2:CreateAction': 'CopyImage' } } },
      {
        Sid: 'RetagImage',
        ...tagging,
        // Moult's own tags are excluded, because one of them says whether the image is revoked.
        Condition: {
          StringEquals: { [`aws:ResourceTag/${tagKeys.image}`]: image },
          'ForAllValues:StringNotLike': { 'aws:TagKeys': 'moult:*' },
        },
      },
      ...keys.map((statement, at) => ({ ...statement, Sid: `ImageKey${String(at + 1)}` })),
    ],
  };
}

/**
 * The IAM policy that launching instances needs on the key of an image, or the account's default EBS key. EC2 uses the key with the caller's permissions, and
 * terminates an instance whose volume it cannot decrypt. It is separate because the operator policy has no room for it. Pure.
 * https://docs.aws.amazon.com/ebs/latest/userguide/ebs-encryption-requirements.html
 */
export function diskKeyPolicy(arn: string): PolicyDocument {
  const Action = [
    'kms:CreateGrant',
    'kms:Decrypt',
    'kms:DescribeKey',
    'kms:GenerateDataKeyWithoutPlaintext',
    'kms:ReEncryptFrom',
    'kms:ReEncryptTo',
  ];
  return { Version: '2012-10-17', Statement: [{ Sid: 'DiskKey', Effect: 'Allow', Action, Resource: [arn] }] };
}
