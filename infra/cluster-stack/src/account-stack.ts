import { IamInstanceProfile } from '@cdktf/provider-aws/lib/iam-instance-profile/index.js';
import { IamRole } from '@cdktf/provider-aws/lib/iam-role/index.js';
import { AwsProvider } from '@cdktf/provider-aws/lib/provider/index.js';
import { S3BucketLifecycleConfiguration } from '@cdktf/provider-aws/lib/s3-bucket-lifecycle-configuration/index.js';
import { S3BucketPublicAccessBlock } from '@cdktf/provider-aws/lib/s3-bucket-public-access-block/index.js';
import { S3BucketServerSideEncryptionConfigurationA } from '@cdktf/provider-aws/lib/s3-bucket-server-side-encryption-configuration/index.js';
import { S3BucketVersioningA } from '@cdktf/provider-aws/lib/s3-bucket-versioning/index.js';
import { S3Bucket } from '@cdktf/provider-aws/lib/s3-bucket/index.js';
import { LocalBackend, S3Backend, TerraformStack } from 'cdktf';
import type { Construct } from 'constructs';
import { ignoredChanges } from './left-as-found.js';
import { leftoversRule } from './leftovers-rule.js';
import { regionSettings, trustEc2 } from './region.js';
import { defaultProfile } from './role-names.js';

/** The one-time setup of an AWS account in one region. */
export interface AccountSpec {
  readonly region: string;
  readonly stateBucket: string;
  /** ARN of the permissions boundary for the default instance profile's role, if the account requires one. */
  readonly permissionsBoundary?: string;
  /** Where this stack's state is stored: in the bucket that it creates, or in a local folder until that bucket exists. */
  readonly stateIn: 'bucket' | 'folder';
  /** Existing resources to import into the state. */
  readonly adopt: readonly ('bucket' | 'encryption' | 'lifecycle' | 'role' | 'profile')[];
}

/**
 * Days after which the bucket deletes noncurrent object versions. They would otherwise pile up, because a run rewrites its lease object
 * every 30 seconds.
 */
const keepOldVersionsDays = 30;

const lifecycleRules = [
  {
    id: 'old-versions',
    status: 'Enabled',
    filter: [{ prefix: '' }],
    noncurrentVersionExpiration: [{ noncurrentDays: keepOldVersionsDays }],
  },
  {
    id: leftoversRule.id,
    status: 'Enabled',
    filter: [{ prefix: leftoversRule.prefix }],
    expiration: [{ expiredObjectDeleteMarker: true }],
    abortIncompleteMultipartUpload: [{ daysAfterInitiation: leftoversRule.uploadDays }],
  },
];

/** The state bucket, which also holds journals and leases, and the instance profile for instances outside any cluster. */
export class AccountStack extends TerraformStack {
  constructor(scope: Construct, id: string, spec: AccountSpec) {
    super(scope, id);
    const { region, stateBucket, permissionsBoundary } = spec;
    if (spec.stateIn === 'bucket') {
      new S3Backend(this, {
        bucket: stateBucket,
        key: 'terraform/setup',
        ...regionSettings(region),
        encrypt: true,
      });
      // The backend's `use_lockfile` setting is added as an override, because cdktf's S3 backend type predates it.
      this.addOverride('terraform.backend.s3.use_lockfile', true);
    } else {
      new LocalBackend(this, { path: 'setup.tfstate' });
    }
    new AwsProvider(this, 'aws', regionSettings(region));
    const bucket = new S3Bucket(this, 'state', {
      bucket: stateBucket,
      lifecycle: { preventDestroy: true, ignoreChanges: [...ignoredChanges.tagged] },
    });
    if (spec.adopt.includes('bucket')) bucket.importFrom(stateBucket);
    const of = { bucket: bucket.id };
    // Versioning allows a lost state to be recovered.
    new S3BucketVersioningA(this, 'versions', { ...of, versioningConfiguration: { status: 'Enabled' } });
    const bucketRules = { ignoreChanges: [...ignoredChanges.bucketRules] };
    const encryption = new S3BucketServerSideEncryptionConfigurationA(this, 'encryption', {
      ...of,
      rule: [{ applyServerSideEncryptionByDefault: { sseAlgorithm: 'AES256' } }],
      lifecycle: bucketRules,
    });
    if (spec.adopt.includes('encryption')) encryption.importFrom(stateBucket);
    new S3BucketPublicAccessBlock(this, 'private', {
      ...of,
      blockPublicAcls: true,
      blockPublicPolicy: true,
      ignorePublicAcls: true,
      restrictPublicBuckets: true,
    });
    const rules = new S3BucketLifecycleConfiguration(this, 'old-versions', {
      ...of,
      rule: lifecycleRules,
      lifecycle: bucketRules,
    });
    if (spec.adopt.includes('lifecycle')) rules.importFrom(stateBucket);
    // Other workloads in the account may use the default role, so Terraform ignores all changes to it after creation.
    const ignoreAll = { ignoreChanges: 'all' } as const;
    const role = new IamRole(this, 'default-role', {
      name: defaultProfile,
      assumeRolePolicy: trustEc2(region),
      ...(permissionsBoundary === undefined ? {} : { permissionsBoundary }),
      lifecycle: ignoreAll,
    });
    if (spec.adopt.includes('role')) role.importFrom(defaultProfile);
    const profile = new IamInstanceProfile(this, 'default-profile', {
      name: defaultProfile,
      role: role.name,
      lifecycle: ignoreAll,
    });
    if (spec.adopt.includes('profile')) profile.importFrom(defaultProfile);
  }
}
