import { tagKeys } from '../ec2/tags.js';
import { type Limit, neededActions } from './actions.js';
import { alarmAction, environmentActions, retagActions, ruleQuotaActions } from './environment-actions.js';
import { parameterFolders } from '../ssm/parameter-folders.js';
import { type CreatingActions, creatingActions } from './creating-actions.js';
import {
  guestActions,
  existingVpcActions,
  ownVpcActions,
  recordActions,
  reservationActions,
} from './network-actions.js';
import { type Conditions, ownedBy, type PolicyDocument, type Statement } from './policy-document.js';
import { stackActions } from './stack-actions.js';

/** The one cluster that a policy is for. */
export interface PolicyScope {
  /** The AWS partition. Default: `aws`. GovCloud, China and the sovereign clouds have their own. */
  readonly partition?: string;
  /** The twelve-digit account id, or `*` if it is unknown. */
  readonly account: string;
  readonly region: string;
  readonly environment: string;
  readonly cluster: string;
  readonly stateBucket: string;
  /** The account that owns the state bucket. Default: `account`. */
  readonly stateBucketOwner?: string | undefined;
  /** The name of the cluster's images: the value of their tag `moult:image`. */
  readonly image: string;
  /** Name of the EC2 key pair. */
  readonly keyPair: string;
  /** For a cluster in an existing VPC: the ids of the VPC (`*` if unknown) and its subnets. */
  readonly network?: {
    readonly vpc: string;
    readonly subnets: readonly string[];
    /** `yes`: addresses may be reserved in the subnets, which changes them. */
    readonly reservedAddresses?: 'yes' | 'no';
  };
  /** The id of the Route 53 hosted zone for the cluster's DNS records. */
  readonly hostedZone?: string;
  /** The region and the bucket to which backups are copied. */
  readonly copies?: Pick<PolicyScope, 'region' | 'stateBucket' | 'stateBucketOwner'>;
  /** Set if upgrades check CloudWatch alarms. */
  readonly readsAlarms?: true;
  /**
   * Set for a cluster from a user's own definition file. Its policy also allows removing tags, and attaching these managed policies to the
   * instance role.
   */
  readonly defined?: { readonly rolePolicies: readonly string[] };
}

/** The least-privilege policy to create, upgrade and destroy a cluster: the actions that are called, on the cluster's own resources. Pure. */
export function operatorPolicy(scope: PolicyScope): PolicyDocument {
  // Statement ids are short, because a managed policy is limited to 6,144 characters and cluster names may be long.
  const Statement = [
    // This statement applies to all resources. It includes deleting subnet CIDR reservations, which IAM cannot restrict to a subnet.
    allow(
      'Any',
      [
        ...actionsOn(scope, 'any'),
        ...(isReserving(scope) ? [reservationActions.delete] : []),
        ...(scope.readsAlarms === true ? [alarmAction.action] : []),
        ...(scope.defined === undefined ? [] : ruleQuotaActions),
      ],
      ['*'],
    ),
    ...resourceStatements(scope),
    ...launchStatements(scope),
    ...networkStatements(scope),
    ...roleStatements(scope),
    ...recordStatements(scope),
    ...copyStatements(scope),
  ];
  return { Version: '2012-10-17', Statement };
}

/** Whether the user has opted in to CIDR reservations, which change the existing subnets. */
function isReserving({ network }: PolicyScope): boolean {
  return network?.reservedAddresses === 'yes';
}

/** The actions that have one of these kinds of resource restriction, without duplicates. */
function actionsOn({ network, defined }: PolicyScope, ...limits: readonly Limit[]): readonly string[] {
  const own = [
    ...neededActions,
    ...environmentActions,
    ...stackActions,
    ...(defined === undefined ? [] : retagActions),
  ];
  const all =
    network === undefined
      ? own
      : [...own.filter(({ action }) => !ownVpcActions.has(action)), ...guestActions];
  return [...new Set(all.filter(({ on }) => limits.includes(on)).map(({ action }) => action))].sort();
}

/** The statements for EC2 resources: existing ones must have the cluster's tags, and new ones must be created with them. */
function resourceStatements(scope: PolicyScope): readonly Statement[] {
  const used = actionsOn(scope, 'owned by tag', 'made inside its own', 'launch template and its parts');
  const owned = { StringEquals: ownerTags('aws:ResourceTag', scope) };
  const tagged = { StringEquals: ownerTags('aws:RequestTag', scope) };
  const all = [formatArn(scope, '*'), formatArn(scope, 'snapshot')];
  return [
    allow('Own', used, all, owned),
    // Allow CreateTags only as part of creating a resource. Calls on existing resources lack the condition key `ec2:CreateAction`.
    allow('Tag', ['ec2:CreateTags'], [formatArn({ ...scope, account: '*' }, '*')], {
      Null: { 'ec2:CreateAction': 'false' },
    }),
    // Allow tagging the cluster's images, because a backup uses a tag to protect its image from pruning.
    allow('Keep', ['ec2:CreateTags'], [formatArn(scope, 'image')], {
      'ForAllValues:StringEquals': { 'aws:TagKeys': [tagKeys.keepUntil] },
    }),
    ...creatingActionsFor(scope).map(({ Sid, actions, resourceTypes: resources }) =>
      allow(
        Sid,
        actions,
        // A wildcard for the account is safe here, because new resources always belong to the caller's account.
        resources.map((type) => formatArn({ ...scope, account: '*' }, type)),
        tagged,
      ),
    ),
  ];
}

function creatingActionsFor({ network }: PolicyScope): readonly CreatingActions[] {
  if (network === undefined) return creatingActions;
  return creatingActions.map(({ Sid, actions, resourceTypes: resources }) => ({
    Sid,
    actions: [
      ...actions.filter((action) => !ownVpcActions.has(action)),
      ...(resources.includes('network-interface') ? ['ec2:CreateNetworkInterface'] : []),
    ],
    resourceTypes: resources.filter((type) => !/^(vpc|subnet|route-table|internet-gateway)$/.test(type)),
  }));
}

/** The statements for an existing VPC, which may be used but not changed, and for a hosted zone, in which only records may be changed. */
function networkStatements(scope: PolicyScope): readonly Statement[] {
  const { network, hostedZone } = scope;
  // The ARNs of a shared VPC and its subnets have their owner's account, not the caller's.
  const shared = { ...scope, account: '*' };
  const zones = `arn:${scope.partition ?? 'aws'}:route53:::`;
  return [
    ...(network === undefined
      ? []
      : [
          allow(
            'Use',
            [...existingVpcActions, ...(isReserving(scope) ? [reservationActions.create] : [])],
            [
              formatArn(shared, 'vpc', network.vpc),
              ...network.subnets.map((id) => formatArn(shared, 'subnet', id)),
            ],
          ),
        ]),
    ...(hostedZone === undefined
      ? []
      : [allow('Names', recordActions, [`${zones}hostedzone/${hostedZone}`, `${zones}change/*`])]),
  ];
}

/** The statements that allow launching instances only with the service's image, the operator's key pair and a role of the cluster. */
function launchStatements(scope: PolicyScope): readonly Statement[] {
  const launch = ['ec2:RunInstances'];
  return [
    allow('Image', launch, [formatArn(scope, 'image')], {
      StringEquals: { [`aws:ResourceTag/${tagKeys.image}`]: scope.image },
    }),
    allow('Key', launch, [formatArn(scope, 'key-pair', scope.keyPair)]),
    allow('Pass', actionsOn(scope, 'roles that EC2 is given'), [role(scope, 'role', own(scope))], {
      StringEquals: {
        'iam:PassedToService': `ec2.amazonaws.com${scope.partition === 'aws-cn' ? '.cn' : ''}`,
      },
    }),
  ];
}

function roleStatements(scope: PolicyScope): readonly Statement[] {
  // IAM authorises a request for a role that does not exist by its bare name, without a path. Older roles have no region in their name.
  const name = `${scope.environment}-${scope.cluster}`;
  const readable = ['moult/*', name, `${name}-${scope.region}`];
  // Roles and instance profiles get separate ARNs, because IAM rejects a wildcard as the resource type in its own ARNs.
  const both = (path: string): readonly string[] =>
    ['role', 'instance-profile'].map((type) => role(scope, type, path));
  const attached = scope.defined?.rolePolicies ?? [];
  return [
    ...(attached.length === 0
      ? []
      : [
          allow('Attach', ['iam:AttachRolePolicy'], [role(scope, 'role', own(scope))], {
            ArnEquals: { 'iam:PolicyARN': attached },
          }),
        ]),
    allow('ChangeRole', actionsOn(scope, 'roles of the cluster'), both(own(scope))),
    allow('Read', actionsOn(scope, 'roles below /moult/'), readable.flatMap(both)),
  ];
}

/** The statements for Terraform's state, the journal and the lease in S3, and for the secrets in SSM. */
function recordStatements(scope: PolicyScope): readonly Statement[] {
  const {
    partition = 'aws',
    region,
    account,
    environment,
    cluster,
    stateBucket,
    stateBucketOwner = account,
  } = scope;
  const bucket = `arn:${partition}:s3:::${stateBucket}`;
  const state = `${bucket}/terraform/${environment}/${cluster}`;
  const parameters = `arn:${partition}:ssm:${region}:${account}:parameter/moult/${environment}`;
  const { nodes, operators, outputs } = parameterFolders(cluster);
  return [
    // Without ListBucket, S3 returns 403 instead of 404 for a missing object.
    allow(
      'Records',
      actionsOn(scope, 'state bucket'),
      [bucket, state, `${state}.tflock`, `${bucket}/${own(scope)}`],
      ownedBy(stateBucketOwner),
    ),
    allow('Secrets', actionsOn(scope, 'secrets of the cluster'), [
      `${parameters}/${nodes}`,
      `${parameters}/${nodes}/*`,
      // To keep the policy short, one wildcard covers both an SSM folder and its contents. It cannot match another cluster's folder,
      // because no cluster name may contain these folders' suffixes.
      ...[operators, outputs].map((folder) => `${parameters}/${folder}*`),
    ]),
  ];
}

/** The statements for writing, restoring and deleting the copies of backups, which have the cluster's own paths and tags in another region. */
function copyStatements(source: PolicyScope): readonly Statement[] {
  if (source.copies === undefined) return [];
  const { region, stateBucket, stateBucketOwner } = source.copies;
  const scope = { ...source, region, stateBucket, stateBucketOwner };
  const copy = actionsOn(scope, 'copies of backups');
  const snapshots = [formatArn(scope, 'snapshot')];
  const owned = { StringEquals: ownerTags('aws:ResourceTag', scope) };
  return [
    // EC2 authorises a copy for both snapshots. It is asked in the destination's region, so the original's ARN may name either region.
    allow('CopyFrom', copy, [formatArn(source, 'snapshot'), ...snapshots], owned),
    allow('CopyTo', copy, snapshots, { StringEquals: ownerTags('aws:RequestTag', scope) }),
    allow('CopyTag', ['ec2:CreateTags'], snapshots, { StringEquals: { 'ec2:CreateAction': 'CopySnapshot' } }),
    allow('CopyUse', ['ec2:CreateVolume', 'ec2:DeleteSnapshot'], snapshots, owned),
    ...recordStatements(scope).map((statement) => ({ ...statement, Sid: `Copy${statement.Sid ?? ''}` })),
  ];
}

function allow(
  Sid: string,
  Action: readonly string[],
  Resource: readonly string[],
  Condition?: Conditions,
): Statement {
  return { Sid, Effect: 'Allow', Action, Resource, ...(Condition === undefined ? {} : { Condition }) };
}

function ownerTags(
  key: 'aws:ResourceTag' | 'aws:RequestTag',
  { environment, cluster }: PolicyScope,
): Readonly<Record<string, string>> {
  return { [`${key}/${tagKeys.environment}`]: environment, [`${key}/${tagKeys.cluster}`]: cluster };
}

/** The path of the cluster's roles, objects and secrets. */
function own({ environment, cluster }: PolicyScope): string {
  return `moult/${environment}/${cluster}/*`;
}

/** The ARN of an EC2 resource. Those of images and snapshots have no account. */
function formatArn({ partition = 'aws', region, account }: PolicyScope, type: string, id = '*'): string {
  const owner = type === 'image' || type === 'snapshot' ? '' : account;
  return `arn:${partition}:ec2:${region}:${owner}:${type}/${id}`;
}

function role({ partition = 'aws', account }: PolicyScope, type: string, path: string): string {
  return `arn:${partition}:iam::${account}:${type}/${path}`;
}
