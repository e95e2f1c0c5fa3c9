import { tagKeys } from '../ec2/tags.js';
import type { Statement } from '../permissions/policy-document.js';
import type { AdoptedScope } from './adopted-policy.js';
import { adoptedEnvironment } from './site.js';

/** The environment tag of a trial instance and of every resource created for it. */
export function trialEnvironment(cluster: string): string {
  return `${adoptedEnvironment}-check-${cluster}`;
}

/** The read-only actions that find leftovers of an earlier trial. */
const readActions = [
  'InternetGateways',
  'KeyPairs',
  'LaunchTemplates',
  'NetworkInterfaces',
  'RouteTables',
  'SecurityGroups',
  'Subnets',
  'Vpcs',
].map((resources) => `ec2:Describe${resources}`);

/**
 * The IAM statements for trials: launch an instance with its own security group, and delete resources with the trial's tag. For
 * `check-image`, the instance may have a copy of a node's data. They cannot pass an IAM role. Pure.
 * https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
export function trialStatements({
  partition,
  account,
  region,
  site,
  checksImages,
}: Pick<AdoptedScope, 'account' | 'checksImages' | 'partition' | 'region' | 'site'>): readonly Omit<
  Statement,
  'Effect'
>[] {
  const any = (...types: readonly string[]): readonly string[] =>
    types.map((type) => `arn:${partition}:ec2:${region}:${owners[type] ?? account}:${type}/*`);
  const marked = (key: string) => ({
    StringEquals: { [`${key}/${tagKeys.environment}`]: trialEnvironment(site.name) },
  });
  const made = any('instance', 'security-group', 'snapshot', 'volume');
  const inputs = any('security-group', ...(checksImages === true ? ['snapshot'] : []));
  return [
    { Sid: 'TrialLook', Action: readActions, Resource: ['*'] },
    // Two statements, because a combined one would let RunInstances use any existing security group or snapshot.
    {
      Sid: 'TrialMake',
      Action: ['ec2:RunInstances'],
      Resource: any('instance', 'volume'),
      Condition: marked('aws:RequestTag'),
    },
    {
      Sid: 'TrialInside',
      Action: ['ec2:CreateSecurityGroup', 'ec2:CreateSnapshot'],
      Resource: inputs,
      Condition: marked('aws:RequestTag'),
    },
    {
      Sid: 'TrialUse',
      Action: ['ec2:RunInstances'],
      Resource: any('image', 'key-pair', 'network-interface', 'subnet'),
    },
    {
      Sid: 'TrialUseOwn',
      Action: ['ec2:RunInstances'],
      Resource: inputs,
      Condition: marked('aws:ResourceTag'),
    },
    { Sid: 'TrialGroup', Action: ['ec2:CreateSecurityGroup'], Resource: any('vpc') },
    {
      Sid: 'TrialTag',
      Action: ['ec2:CreateTags'],
      Resource: made,
      Condition: { Null: { 'ec2:CreateAction': 'false' } },
    },
    {
      Sid: 'TrialRules',
      Action: ['ec2:AuthorizeSecurityGroupIngress', 'ec2:RevokeSecurityGroupEgress'],
      Resource: any('security-group'),
      Condition: marked('aws:ResourceTag'),
    },
    {
      Sid: 'TrialNewRules',
      Action: ['ec2:AuthorizeSecurityGroupIngress'],
      Resource: any('security-group-rule'),
    },
    {
      Sid: 'TrialRemove',
      Action: ['ec2:DeleteSecurityGroup', 'ec2:DeleteSnapshot', 'ec2:DeleteVolume', 'ec2:TerminateInstances'],
      Resource: made,
      Condition: marked('aws:ResourceTag'),
    },
  ];
}

/** The account in ARNs that lack the caller's: images and snapshots have none, and a shared network has its owner's. */
const owners: Readonly<Record<string, string>> = { image: '', snapshot: '', subnet: '*', vpc: '*' };
