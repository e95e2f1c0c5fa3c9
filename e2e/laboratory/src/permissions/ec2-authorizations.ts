import type { PolicyRequest } from '@moult/aws/internal';
import type { CallRecord } from '@moult/local-cloud/internal';

/** The account and region of the calls. */
export interface Location {
  readonly accountId: string;
  readonly region: string;
}

type Texts = Readonly<Record<string, string>>;

const typesByPrefix: Texts = {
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

/** The resource types that a call creates, whether or not it tags them. */
const createdTypes: Readonly<Record<string, readonly string[]>> = {
  CopyImage: ['image', 'snapshot'],
  CopySnapshot: ['snapshot'],
  CreateInternetGateway: ['internet-gateway'],
  CreateLaunchTemplate: ['launch-template'],
  CreateNetworkInterface: ['network-interface'],
  CreateRouteTable: ['route-table'],
  CreateSecurityGroup: ['security-group'],
  CreateSnapshot: ['snapshot'],
  CreateSubnet: ['subnet'],
  CreateVolume: ['volume'],
  CreateVpc: ['vpc'],
  RunInstances: ['instance', 'network-interface', 'volume'],
};

/** Stands for a resource that the call log does not identify. Only the action can be checked then. */
export const unknownResource = '?';

/** The authorization requests of an EC2 call: one for each resource that it uses or creates. Pure. */
export function listEc2Authorizations(call: CallRecord, location: Location): readonly PolicyRequest[] {
  const action = `ec2:${call.action}`;
  // A deleted resource has no tags, and an association's id does not name its route table.
  const isGone = call.outcome.kind === 'error' && /NotFound/.test(call.outcome.code);
  if (isGone || call.action === 'DisassociateRouteTable') return [{ action, resource: unknownResource }];
  const asked = [...authorizeExisting(call, location), ...authorizeCreated(call, location)];
  return asked.length === 0 ? [{ action, resource: '*' }] : asked;
}

function authorizeExisting(
  { action, parameters, resourceTags = {} }: CallRecord,
  location: Location,
): readonly PolicyRequest[] {
  return Object.entries(parameters).flatMap(([name, id]) => {
    // A call does not act on the resources in tag values, launch template data and the sources of security group rules.
    if (/^(Tag|LaunchTemplateData|IpPermissions)|ReferencedGroupId$/.test(name)) return [];
    const [type, tags] = [typesByPrefix[id.split('-')[0] ?? ''], resourceTags[id]];
    if (type === undefined || tags === undefined) return [];
    const context = { ...toContext('Resource', tags), ...readRequestTags(parameters, '') };
    return [{ action: `ec2:${action}`, resource: toArn(location, type, id), context }];
  });
}

function authorizeCreated({ action, parameters }: CallRecord, location: Location): readonly PolicyRequest[] {
  const tagged = new Map(
    Object.entries(parameters)
      .filter(([name]) => /^TagSpecification\.\d+\.ResourceType$/.test(name))
      .map(([name, type]) => [type, readRequestTags(parameters, name.replace('ResourceType', ''))]),
  );
  return [...new Set([...(createdTypes[action] ?? []), ...tagged.keys()])].flatMap((type) => {
    const [resource, context] = [toArn(location, type, '*'), tagged.get(type)];
    if (context === undefined) return [{ action: `ec2:${action}`, resource }];
    return [
      { action: `ec2:${action}`, resource, context },
      { action: 'ec2:CreateTags', resource, context: { ...context, 'ec2:CreateAction': action } },
    ];
  });
}

/** The condition keys for the tags in parameters like `PREFIXTag.2.Key`. */
function readRequestTags(parameters: Texts, prefix: string): Texts {
  const tags = Object.entries(parameters)
    .filter(([name]) => name.startsWith(`${prefix}Tag.`) && name.endsWith('.Key'))
    .map(([name, key]) => [key, parameters[name.replace(/Key$/, 'Value')] ?? ''] as const);
  if (tags.length === 0) return {};
  return {
    ...toContext('Request', Object.fromEntries(tags)),
    'aws:TagKeys': tags.map(([key]) => key).join(','),
  };
}

function toContext(whose: 'Resource' | 'Request', tags: Texts): Texts {
  return Object.fromEntries(Object.entries(tags).map(([key, value]) => [`aws:${whose}Tag/${key}`, value]));
}

function toArn({ region, accountId }: Location, type: string, id: string): string {
  return `arn:aws:ec2:${region}:${type === 'image' || type === 'snapshot' ? '' : accountId}:${type}/${id}`;
}
