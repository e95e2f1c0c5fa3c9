import { DeleteRolePolicyCommand, type IAMClient, PutRolePolicyCommand } from '@aws-sdk/client-iam';
import { ignoreMissing } from '../environment/instance-roles.js';
import { ownedBy, type PolicyDocument } from '../permissions/policy-document.js';

/** The name of the inline policy. Terraform does not manage it. */
const PolicyName = 'moult-read-source-archive';

/** A temporary permission to read another environment's archive. */
export interface ArchiveGrant {
  readonly partition: string;
  readonly bucket: string;
  /** The account that must own the bucket. Omit to accept any. */
  readonly owner?: string | undefined;
  /** The archive's folder in the bucket, without a final slash. */
  readonly folder: string;
  readonly until: Date;
}

/** Safety rule: the grant allows only reading, only that folder, and expires by itself in case no command revokes it. Pure. */
function buildGrantPolicy({ partition, bucket, owner = '*', folder, until }: ArchiveGrant): PolicyDocument {
  const arn = `arn:${partition}:s3:::${bucket}`;
  const limits = { DateLessThan: { 'aws:CurrentTime': until.toISOString() }, ...ownedBy(owner) };
  return {
    Version: '2012-10-17',
    Statement: [
      {
        Sid: 'ListSourceArchive',
        Effect: 'Allow',
        Action: ['s3:ListBucket'],
        Resource: [arn],
        Condition: { ...limits, StringLike: { 's3:prefix': `${folder}/*` } },
      },
      {
        Sid: 'ReadSourceArchive',
        Effect: 'Allow',
        Action: ['s3:GetObject'],
        Resource: [`${arn}/${folder}/*`],
        Condition: limits,
      },
    ],
  };
}

/** Lets an instance role read an archive, or extends that permission. */
export async function grantArchiveRead(iam: IAMClient, RoleName: string, grant: ArchiveGrant): Promise<void> {
  const PolicyDocument = JSON.stringify(buildGrantPolicy(grant));
  await iam.send(new PutRolePolicyCommand({ RoleName, PolicyName, PolicyDocument }));
}

/** Removes the permission of {@link grantArchiveRead}. Idempotent. */
export async function revokeArchiveRead(iam: IAMClient, RoleName: string): Promise<void> {
  await ignoreMissing(iam.send(new DeleteRolePolicyCommand({ RoleName, PolicyName })));
}
