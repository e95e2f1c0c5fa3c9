import { tagKeys } from '../ec2/tags.js';
import type { PolicyDocument, Statement } from '../permissions/policy-document.js';
import { adoptedLooks } from './actions.js';
import { adoptedEnvironment, type AdoptedSite } from './site.js';
import { trialStatements } from './trial-policy.js';

/** An adopted cluster, and where it is. */
export interface AdoptedScope {
  readonly partition: string;
  /** Twelve digits. */
  readonly account: string;
  readonly region: string;
  readonly stateBucket: string;
  readonly site: AdoptedSite;
  /** Names of the Auto Scaling groups of its instances; absent: none. */
  readonly groups?: readonly string[];
  /** Name or ARN of the SSM parameter with the token or password that members ask for; absent: it comes from elsewhere. */
  readonly parameter?: string;
  /** Images are tried on a machine of their own, too. */
  readonly checksImages?: true;
  /** Set if upgrades check CloudWatch alarms. */
  readonly readsAlarms?: true;
}

/**
 * The least that whoever upgrades an adopted cluster must be allowed. Nothing of its owner's has a tag of ours, so its things are named one
 * by one. Root volumes cannot be: an upgrade makes others, and may go back before it is over. Any volume may be copied, and one that no
 * instance has is marked as ours before it is removed. Pure.
 */
export function adoptedPolicy(scope: AdoptedScope): PolicyDocument {
  const { partition, account, region, stateBucket, site } = scope;
  const thing = (type: string, id: string, owner = account): string =>
    `arn:${partition}:ec2:${region}:${owner}:${type}/${id}`;
  const bucket = `arn:${partition}:s3:::${stateBucket}`;
  const tags = { [tagKeys.environment]: adoptedEnvironment, [tagKeys.cluster]: site.name };
  const tagged = (key: string): Readonly<Record<string, string>> =>
    Object.fromEntries(Object.entries(tags).map(([name, value]) => [`${key}/${name}`, value]));
  const volumes = [thing('volume', '*')];
  const snapshots = thing('snapshot', '*', '');
  const statements: readonly Omit<Statement, 'Effect'>[] = [
    {
      Sid: 'Look',
      Action: [...adoptedLooks, ...(scope.readsAlarms === true ? ['cloudwatch:DescribeAlarms'] : [])],
      Resource: ['*'],
    },
    {
      Sid: 'Replace',
      Action: ['ec2:CreateReplaceRootVolumeTask'],
      // The instance is the limit: the others are what it gives and gets.
      Resource: [
        ...site.nodes.map(({ instance }) => thing('instance', instance)),
        ...['replace-root-volume-task', 'volume'].map((type) => thing(type, '*')),
        ...['image', 'snapshot'].map((type) => thing(type, '*', '')),
      ],
    },
    { Sid: 'Keep', Action: ['ec2:CreateSnapshot'], Resource: volumes },
    {
      Sid: 'KeepTagged',
      Action: ['ec2:CreateSnapshot'],
      Resource: [snapshots],
      Condition: { StringEquals: tagged('aws:RequestTag') },
    },
    // A new root has an id that nobody knows before, and gets its owner's tags.
    { Sid: 'Tag', Action: ['ec2:CreateTags'], Resource: volumes },
    {
      Sid: 'TagWhatIsMade',
      Action: ['ec2:CreateTags'],
      Resource: [snapshots, thing('replace-root-volume-task', '*')],
      // Only while it is made: whoever may tag a snapshot of others could remove it.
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
    ...holdingGroups(scope),
    ...readingParameter(scope),
    ...(scope.checksImages === true ? trialStatements(scope) : []),
    {
      Sid: 'Records',
      Action: ['s3:DeleteObject', 's3:GetObject', 's3:ListBucket', 's3:PutObject'],
      Resource: [bucket, `${bucket}/moult/${adoptedEnvironment}/${site.name}/*`],
    },
  ];
  return {
    Version: '2012-10-17',
    Statement: statements.map((one) => ({ ...one, Effect: 'Allow' })),
  };
}

/** What a group would do to a node that reboots is suspended during an upgrade. */
function holdingGroups({
  partition,
  account,
  region,
  groups = [],
}: AdoptedScope): readonly Omit<Statement, 'Effect'>[] {
  if (groups.length === 0) return [];
  const all = `arn:${partition}:autoscaling:${region}:${account}:autoScalingGroup:*:autoScalingGroupName`;
  return [
    {
      Sid: 'LookAtGroups',
      Action: ['autoscaling:DescribeAutoScalingGroups', 'autoscaling:DescribeInstanceRefreshes'],
      Resource: ['*'],
    },
    {
      Sid: 'HoldGroups',
      Action: ['autoscaling:ResumeProcesses', 'autoscaling:SuspendProcesses'],
      Resource: groups.map((name) => `${all}/${name}`),
    },
  ];
}

function readingParameter({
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
