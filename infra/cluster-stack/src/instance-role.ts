import { IamInstanceProfile } from '@cdktf/provider-aws/lib/iam-instance-profile/index.js';
import { IamRole } from '@cdktf/provider-aws/lib/iam-role/index.js';
import { IamRolePolicy } from '@cdktf/provider-aws/lib/iam-role-policy/index.js';
import { IamRolePolicyAttachment } from '@cdktf/provider-aws/lib/iam-role-policy-attachment/index.js';
import { Construct } from 'constructs';
import { ignoredChanges } from './left-as-found.js';
import { buildParameterDenial } from './parameter-denial.js';
import { partitionOf, trustEc2 } from './region.js';
import { regionalRole } from './role-names.js';

type ClusterPlace = Readonly<Record<'cluster' | 'environment' | 'region', string>>;

/** The instance role. An instance may find its peers, read its own cluster's secrets, and use its archive. */
export class InstanceRole extends Construct {
  readonly profileName: string;

  constructor(
    scope: Construct,
    id: string,
    props: {
      name: string;
      environment: string;
      cluster: string;
      region: string;
      permissionsBoundary?: string;
      stateBucket: string;
      stateBucketOwner?: string;
      archiveAccess?: true;
      rolePolicies?: readonly string[];
    },
  ) {
    super(scope, id);
    const { name, environment, cluster, region, permissionsBoundary } = props;
    // IAM lists roles by path and not by tag, so the cleanup of leftover resources identifies a role's cluster by its path.
    const own = `/moult/${environment}/${cluster}/`;
    const path = name === regionalRole({ environment, cluster, region }) ? `${own}${region}/` : own;
    const role = new IamRole(this, 'role', {
      name,
      path,
      assumeRolePolicy: trustEc2(region),
      ...(permissionsBoundary === undefined ? {} : { permissionsBoundary }),
      lifecycle: { ignoreChanges: [...ignoredChanges.role] },
    });
    const archive = props.archiveAccess
      ? buildArchiveStatements(
          `arn:${partitionOf(region)}:s3:::${props.stateBucket}`,
          `${own.slice(1)}archive`,
          props.stateBucketOwner,
        )
      : [];
    new IamRolePolicy(this, 'policy', {
      name,
      role: role.id,
      policy: JSON.stringify({
        Version: '2012-10-17',
        Statement: [
          ...instanceStatements(props),
          ...archive,
          ...buildParameterDenial(ownParameters(props), region),
        ],
      }),
    });
    for (const policyArn of props.rolePolicies ?? [])
      new IamRolePolicyAttachment(this, `attached-${policyArn}`, { role: role.name, policyArn });
    this.profileName = new IamInstanceProfile(this, 'profile', {
      name,
      path,
      role: role.name,
      lifecycle: { ignoreChanges: [...ignoredChanges.tagged] },
    }).name;
  }
}

/** Safety rule: instances can neither list nor read anything else in the state bucket, nor delete earlier versions of their objects. */
function buildArchiveStatements(
  bucket: string,
  folder: string,
  owner: string | undefined,
): readonly object[] {
  const owned = owner === undefined ? undefined : { StringEquals: { 'aws:ResourceAccount': owner } };
  const Condition = { StringLike: { 's3:prefix': `${folder}/*` }, ...owned };
  const Action = ['s3:GetObject', 's3:PutObject', 's3:DeleteObject'];
  return [
    { Sid: 'ListOwnArchive', Effect: 'Allow', Action: 's3:ListBucket', Resource: bucket, Condition },
    { Sid: 'UseOwnArchive', Effect: 'Allow', Action, Resource: `${bucket}/${folder}/*`, Condition: owned },
  ];
}

/**
 * The IAM statements of the instance role. DescribeInstances is allowed on resource `*`, because it has no resource-level permission (AWS,
 * "Actions defined by Amazon EC2").
 */
export function instanceStatements(place: ClusterPlace): readonly object[] {
  const parameters = ownParameters(place);
  return [
    { Sid: 'FindPeers', Effect: 'Allow', Action: 'ec2:DescribeInstances', Resource: '*' },
    {
      Sid: 'ReadOwnSecrets',
      Effect: 'Allow',
      Action: ['ssm:GetParameter', 'ssm:GetParameters', 'ssm:GetParametersByPath'],
      Resource: [parameters, `${parameters}/*`],
    },
  ];
}

/** The ARN of the folder with the secrets of a cluster's nodes. */
function ownParameters({ environment, cluster, region }: ClusterPlace): string {
  return `arn:${partitionOf(region)}:ssm:${region}:*:parameter/moult/${environment}/${cluster}`;
}
