import type { PolicyRequest } from '@moult/aws/internal';
import type { CallRecord } from '@moult/local-cloud/internal';
import { z } from 'zod';
import { listEc2Authorizations, type Location, unknownResource } from './ec2-authorizations.js';

/** The account of the calls, and the IAM paths of its roles and instance profiles by name. */
export interface Account extends Location {
  readonly paths: ReadonlyMap<string, string>;
}

/**
 * The authorization requests that AWS derives from a call. All of them must be allowed. Pure.
 * https://docs.aws.amazon.com/service-authorization/latest/reference/reference.html
 */
export function listAuthorizations(call: CallRecord, account: Account): readonly PolicyRequest[] {
  switch (call.service) {
    case 'ec2':
      return listEc2Authorizations(call, account);
    case 's3':
      return [authorizeS3(call, account)];
    case 'ssm':
      return authorizeSsm(call, account);
    case 'iam':
      return authorizeIam(call, account);
    case 'route53':
      return [authorizeRoute53(call)];
    case 'monitoring':
      return [{ action: `cloudwatch:${call.action.replace(/.*\//, '')}`, resource: '*' }];
    default:
      return [{ action: `${call.service}:${call.action}`, resource: '*' }];
  }
}

/** The S3 calls whose IAM action has another name. Multipart uploads begin and end with a POST. */
const s3Actions: Readonly<Record<string, string>> = {
  GetBucketEncryption: 'GetEncryptionConfiguration',
  HeadBucket: 'ListBucket',
  HeadObject: 'GetObject',
  ListObjects: 'ListBucket',
  ListObjectsV2: 'ListBucket',
  PostBucketDelete: 'DeleteObject',
  PostObject: 'PutObject',
  PostObjectUploads: 'PutObject',
};

function authorizeS3(
  { action, parameters: { Bucket = '', Key, Prefix } }: CallRecord,
  { accountId }: Location,
): PolicyRequest {
  const arn = `arn:aws:s3:::${Bucket}${Key === undefined ? '' : `/${Key}`}`;
  return {
    action: `s3:${s3Actions[action] ?? action}`,
    // The keys of a batch deletion are in its body, which is not logged.
    resource: action === 'PostBucketDelete' ? unknownResource : arn,
    context: { 'aws:ResourceAccount': accountId, ...(Prefix !== undefined && { 's3:prefix': Prefix }) },
  };
}

function authorizeSsm(
  { action, parameters }: CallRecord,
  { region, accountId }: Location,
): readonly PolicyRequest[] {
  const { Name, Names, Path, ResourceId, Tags } = parameters;
  const names =
    Names === undefined ? [Name ?? Path ?? ResourceId ?? ''] : z.array(z.string()).parse(JSON.parse(Names));
  const actions = action === 'PutParameter' && Tags !== undefined ? [action, 'AddTagsToResource'] : [action];
  return actions.flatMap((one) =>
    names.map((name) => ({
      action: `ssm:${one}`,
      resource: `arn:aws:ssm:${region}:${accountId}:parameter${name}`,
    })),
  );
}

function authorizeIam(
  { action, parameters, outcome }: CallRecord,
  { accountId, paths }: Account,
): readonly PolicyRequest[] {
  const { RoleName, InstanceProfileName, PolicyArn } = parameters;
  const name = InstanceProfileName ?? RoleName;
  if (name === undefined) return [{ action: `iam:${action}`, resource: '*' }];
  // An entity that does not exist has no path. In a call about a role's policy, the policy may be what is missing.
  const isMissing = outcome.status === 404 && !action.endsWith('RolePolicy');
  const toArn = (type: string, of: string): string =>
    `arn:aws:iam::${accountId}:${type}${isMissing ? '/' : (paths.get(of) ?? '/')}${of}`;
  const resource = toArn(InstanceProfileName === undefined ? 'role' : 'instance-profile', name);
  const asked: PolicyRequest[] = [
    {
      action: `iam:${action}`,
      resource,
      context: PolicyArn === undefined ? {} : { 'iam:PolicyARN': PolicyArn },
    },
  ];
  if (action.startsWith('Create')) asked.push({ action: action.replace('Create', 'iam:Tag'), resource });
  if (action === 'AddRoleToInstanceProfile') {
    const context = { 'iam:PassedToService': 'ec2.amazonaws.com' };
    asked.push({ action: 'iam:PassRole', resource: toArn('role', RoleName ?? ''), context });
  }
  return asked;
}

/** Route 53's actions by method and path, without the version and the id. */
const route53Actions: Readonly<Record<string, string>> = {
  'GET change': 'GetChange',
  'GET hostedzone': 'GetHostedZone',
  'GET hostedzone/rrset': 'ListResourceRecordSets',
  'POST hostedzone/rrset': 'ChangeResourceRecordSets',
};

function authorizeRoute53({ action }: CallRecord): PolicyRequest {
  const [, method = '', type = '', id = '', part = ''] =
    /^(\w+) \/[\d-]+\/(\w+)\/(\w+)(\/\w+)?/.exec(action) ?? [];
  return {
    action: `route53:${route53Actions[`${method} ${type}${part}`] ?? action}`,
    resource: `arn:aws:route53:::${type}/${id}`,
  };
}
