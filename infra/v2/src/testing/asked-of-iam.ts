import type { Asked } from '@moult/aws';
import type { CallRecord } from '@moult/local-cloud';

/** Tags by resource id. */
export type TagsById = ReadonlyMap<string, Readonly<Record<string, string>>>;

/** API operations whose IAM action has another name. */
const names: Readonly<Record<string, string>> = {
  HeadBucket: 'ListBucket',
  ListObjectsV2: 'ListBucket',
  HeadObject: 'GetObject',
  PostBucketDelete: 'DeleteObject',
};

/** Additional IAM actions that a call needs, because it tags a new resource or passes a role. */
const implied: Readonly<Record<string, readonly string[]>> = {
  AddRoleToInstanceProfile: ['iam:PassRole'],
  CreateInstanceProfile: ['iam:TagInstanceProfile'],
  CreateRole: ['iam:TagRole'],
  PutParameter: ['ssm:AddTagsToResource'],
  RunInstances: ['ec2:CreateTags', 'iam:PassRole'],
};

/** The IAM actions that a recorded call needs. Pure. */
export function actionsOf(call: CallRecord): readonly string[] {
  return [actionOf(call), ...(implied[call.action] ?? [])];
}

function actionOf({ service, action }: CallRecord): string {
  return `${service}:${names[action] ?? action}`;
}

/** The IAM authorization requests of a call, for S3 objects and mutating EC2 calls. Resources with unknown tags are omitted. Pure. */
export function authorizationsOf(call: CallRecord, tags: TagsById): readonly Asked[] {
  const { service, action, parameters } = call;
  if (service === 's3' && parameters['Key'] !== undefined) {
    const resource = `arn:aws:s3:::${parameters['Bucket'] ?? ''}/${parameters['Key']}`;
    return [{ action: actionOf(call), resource }];
  }
  if (service !== 'ec2' || /^(Describe|Get)/.test(action)) return [];
  return [...forExistingResources(call, tags), ...forNewResources(call)];
}

const types: Readonly<Record<string, string>> = {
  ami: 'image',
  eni: 'network-interface',
  i: 'instance',
  igw: 'internet-gateway',
  lt: 'launch-template',
  rtb: 'route-table',
  sg: 'security-group',
  sgr: 'security-group-rule',
  snap: 'snapshot',
  subnet: 'subnet',
  vol: 'volume',
  vpc: 'vpc',
};

function forExistingResources(call: CallRecord, tags: TagsById): readonly Asked[] {
  return Object.entries(call.parameters).flatMap(([name, id]) => {
    // Ignore resource ids in tag values, launch template data and security group rule sources, because the call does not act on those
    // resources.
    const isTold = /^(Tag|LaunchTemplateData|IpPermissions)/.test(name);
    const type = isTold ? undefined : types[id.split('-')[0] ?? ''];
    const own = tags.get(id);
    if (type === undefined || own === undefined) return [];
    return [{ action: actionOf(call), resource: arn(type, id), context: keyed('Resource', own) }];
  });
}

function forNewResources(call: CallRecord): readonly Asked[] {
  const { action, parameters } = call;
  const given = tagsGiven(parameters);
  // RunInstances creates an instance, a network interface and a volume, whether or not the call tags them.
  const made = action === 'RunInstances' ? ['instance', 'network-interface', 'volume'] : [...given.keys()];
  return made.flatMap((type) => {
    const context = keyed('Request', given.get(type) ?? {});
    const resource = arn(type, 'new');
    const making = { action: actionOf(call), resource, context };
    if (!given.has(type)) return [making];
    return [
      making,
      { action: 'ec2:CreateTags', resource, context: { ...context, 'ec2:CreateAction': action } },
    ];
  });
}

/** The tags in parameters like `TagSpecification.1.Tag.2.Key`, by resource type. */
function tagsGiven(parameters: CallRecord['parameters']): ReadonlyMap<string, Record<string, string>> {
  const given = new Map<string, Record<string, string>>();
  for (const [name, key] of Object.entries(parameters)) {
    const [, specification, tag] = /^(TagSpecification\.\d+)\.(Tag\.\d+)\.Key$/.exec(name) ?? [];
    if (specification === undefined || tag === undefined) continue;
    const type = parameters[`${specification}.ResourceType`] ?? '';
    given.set(type, { ...given.get(type), [key]: parameters[`${specification}.${tag}.Value`] ?? '' });
  }
  return given;
}

function keyed(
  whose: 'Resource' | 'Request',
  tags: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(Object.entries(tags).map(([key, value]) => [`aws:${whose}Tag/${key}`, value]));
}

function arn(type: string, id: string): string {
  const account = type === 'image' || type === 'snapshot' ? '' : '123456789012';
  return `arn:aws:ec2:us-east-1:${account}:${type}/${id}`;
}
