import { tagKeys } from '../ec2/tags.js';
import { ownedBy, type PolicyDocument, type Statement } from '../permissions/policy-document.js';
import { alarmAction } from '../permissions/environment-actions.js';
import { adoptedReadActions } from './actions.js';
import { adoptedEnvironment, type AdoptedSite } from './site.js';
import { trialStatements } from './trial-policy.js';

/** An adopted cluster with its account, region and state bucket. */
export interface AdoptedScope {
  readonly partition: string;
  /** The twelve-digit account id. */
  readonly account: string;
  readonly region: string;
  readonly stateBucket: string;
  /** The account that owns the state bucket. Default: `account`. */
  readonly stateBucketOwner?: string | undefined;
  readonly site: AdoptedSite;
  /** The names of its instances' Auto Scaling groups, if any. */
  readonly groups?: readonly string[];
  /** Set to also allow the strategy `group`, which replaces the instances of these groups. */
  readonly replacesMembers?: true;
  /** The name or ARN of the SSM parameter with the members' token or password. Omit if the credential comes from elsewhere. */
  readonly parameter?: string;
  /** Set to also allow `check-image`, whose trial instance gets a copy of a node's data. */
  readonly checksImages?: true;
  /** Set if upgrades check CloudWatch alarms. */
  readonly readsAlarms?: true;
}

/**
 * The least-privilege IAM policy for upgrading an adopted cluster. Its resources lack Moult's tags, so they are listed by id. The ids of
 * new root volumes are unknown in advance, so any volume may be snapshotted, and a detached one is tagged as Moult's before it is deleted.
 * Pure.
 */
export function adoptedPolicy(scope: AdoptedScope): PolicyDocument {
  const { partition, account, region, site } = scope;
  const formatArn = (type: string, id: string, owner = account): string =>
    `arn:${partition}:ec2:${region}:${owner}:${type}/${id}`;
  const tags = { [tagKeys.environment]: adoptedEnvironment, [tagKeys.cluster]: site.name };
  const tagged = (key: string): Readonly<Record<string, string>> =>
    Object.fromEntries(Object.entries(tags).map(([name, value]) => [`${key}/${name}`, value]));
  const volumes = [formatArn('volume', '*')];
  const snapshots = formatArn('snapshot', '*', '');
  const statements: readonly Omit<Statement, 'Effect'>[] = [
    {
      Sid: 'Look',
      Action: [...adoptedReadActions, ...(scope.readsAlarms === true ? [alarmAction.action] : [])],
      Resource: ['*'],
    },
    {
      Sid: 'Replace',
      Action: ['ec2:CreateReplaceRootVolumeTask'],
      // Root volume replacement is allowed only on the cluster's instances. IAM also requires permission on the task, and on the volumes,
      // images and snapshots that it uses or creates.
      Resource: [
        ...site.nodes.map(({ instance }) => formatArn('instance', instance)),
        ...['replace-root-volume-task', 'volume'].map((type) => formatArn(type, '*')),
        ...['image', 'snapshot'].map((type) => formatArn(type, '*', '')),
      ],
    },
    { Sid: 'Keep', Action: ['ec2:CreateSnapshot'], Resource: volumes },
    {
      Sid: 'KeepTagged',
      Action: ['ec2:CreateSnapshot'],
      Resource: [snapshots],
      Condition: { StringEquals: tagged('aws:RequestTag') },
    },
    // Tagging is allowed on any volume, because a new root volume must get the owner's tags and its id is not known in advance.
    { Sid: 'Tag', Action: ['ec2:CreateTags'], Resource: volumes },
    {
      Sid: 'TagWhatIsMade',
      Action: ['ec2:CreateTags'],
      Resource: [snapshots, formatArn('replace-root-volume-task', '*')],
      // Snapshots may be tagged only at creation. Deletion is authorized by tag, so tagging existing snapshots would allow deleting them.
      Condition: { Null: { 'ec2:CreateAction': 'false' } },
    },
    {
      Sid: 'RemoveOldRoots',
      Action: ['ec2:DeleteVolume'],
      Resource: volumes,
      Condition: { StringEquals: tagged('aws:ResourceTag') },
    },
    {
      Sid: 'RemoveSnapshots',
      Action: ['ec2:DeleteSnapshot'],
      Resource: [snapshots],
      Condition: { StringEquals: tagged('aws:ResourceTag') },
    },
    ...groupStatements(scope),
    ...parameterStatements(scope),
    ...trialStatements(scope),
    recordStatement(scope),
  ];
  return {
    Version: '2012-10-17',
    Statement: statements.map((one) => ({ ...one, Effect: 'Allow' })),
  };
}

/** Permissions for the cluster's records in the state bucket. */
function recordStatement(scope: AdoptedScope): Omit<Statement, 'Effect'> {
  const { partition, account, stateBucket, stateBucketOwner = account, site } = scope;
  const bucket = `arn:${partition}:s3:::${stateBucket}`;
  const Condition = ownedBy(stateBucketOwner);
  return {
    Sid: 'Records',
    Action: ['s3:DeleteObject', 's3:GetObject', 's3:ListBucket', 's3:PutObject'],
    Resource: [bucket, `${bucket}/moult/${adoptedEnvironment}/${site.name}/*`],
    ...(Condition && { Condition }),
  };
}

const replacementReads = [
  'autoscaling:DescribeLaunchConfigurations',
  'autoscaling:DescribeLifecycleHooks',
  'autoscaling:DescribeScalingActivities',
  'ec2:DescribeLaunchTemplateVersions',
];

const replacementChanges = [
  'autoscaling:CompleteLifecycleAction',
  'autoscaling:EnterStandby',
  'autoscaling:ExitStandby',
  'autoscaling:TerminateInstanceInAutoScalingGroup',
  'autoscaling:UpdateAutoScalingGroup',
];

/** Permissions to suspend Auto Scaling processes that would replace a node while it reboots, and to replace members through the group. */
function groupStatements({
  partition,
  account,
  region,
  groups = [],
  replacesMembers,
}: AdoptedScope): readonly Omit<Statement, 'Effect'>[] {
  if (groups.length === 0) return [];
  const all = `arn:${partition}:autoscaling:${region}:${account}:autoScalingGroup:*:autoScalingGroupName`;
  return [
    {
      Sid: 'LookAtGroups',
      Action: [
        'autoscaling:DescribeAutoScalingGroups',
        'autoscaling:DescribeInstanceRefreshes',
        ...(replacesMembers ? replacementReads : []),
      ],
      Resource: ['*'],
    },
    {
      Sid: 'HoldGroups',
      Action: [
        'autoscaling:ResumeProcesses',
        'autoscaling:SuspendProcesses',
        ...(replacesMembers ? replacementChanges : []),
      ],
      Resource: groups.map((name) => `${all}/${name}`),
    },
  ];
}

function parameterStatements({
  partition,
  account,
  region,
  parameter,
}: AdoptedScope): readonly Omit<Statement, 'Effect'>[] {
  if (parameter === undefined) return [];
  const named = `arn:${partition}:ssm:${region}:${account}:parameter/${parameter.replace(/^\//, '')}`;
  const resource = parameter.startsWith('arn:') ? parameter : named;
  return [{ Sid: 'ReadTokenOrPassword', Action: ['ssm:GetParameter'], Resource: [resource] }];
}
