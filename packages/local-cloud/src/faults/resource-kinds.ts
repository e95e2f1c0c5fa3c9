import { ApiError } from '../protocol/error.js';

/** The kinds of resources that a `not-visible-yet` fault can hide. */
export const resourceKinds = [
  'instance',
  'volume',
  'snapshot',
  'image',
  'vpc',
  'subnet',
  'security-group',
  'route-table',
  'internet-gateway',
  'nat-gateway',
  'network-interface',
  'prefix-list',
  'address',
  'key-pair',
  'launch-template',
  'instance-profile',
  'replace-root-volume-task',
] as const;

/** A kind of resource that a fault can hide. */
export type ResourceKind = (typeof resourceKinds)[number];

/** One way to identify a resource in a call, with EC2's error if it is not found. */
interface Naming {
  /** The response field that identifies the created resource. */
  readonly member: string;
  /** The parameters that can carry this name. Omitted for ids, which are unique and so match any parameter. */
  readonly parameters?: RegExp;
  readonly code: string;
  /** The error message, with `%` as the placeholder for the resource's name or id. */
  readonly message: string;
}

/** The actions that create a kind of resource, and the ways to identify it. */
interface Kind {
  readonly madeBy: readonly string[];
  readonly names: readonly Naming[];
}

const byId = (madeBy: readonly string[], member: string, code: string, message: string): Kind => ({
  madeBy,
  names: [{ member, code, message }],
});

/**
 * The creating actions and NotFound errors of each resource kind. Error codes:
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html, and https://github.com/hashicorp/terraform-provider-aws,
 * `internal/service/ec2/errors.go`.
 */
const kinds: Readonly<Record<ResourceKind, Kind>> = {
  instance: byId(
    ['RunInstances'],
    'instanceId',
    'InvalidInstanceID.NotFound',
    "The instance ID '%' does not exist",
  ),
  volume: byId(['CreateVolume'], 'volumeId', 'InvalidVolume.NotFound', "The volume '%' does not exist."),
  snapshot: byId(
    ['CopySnapshot', 'CreateSnapshot'],
    'snapshotId',
    'InvalidSnapshot.NotFound',
    "The snapshot '%' does not exist.",
  ),
  'replace-root-volume-task': byId(
    ['CreateReplaceRootVolumeTask'],
    'replaceRootVolumeTaskId',
    'InvalidReplaceRootVolumeTaskId.NotFound',
    "The root volume replacement task '%' does not exist.",
  ),
  image: byId(
    ['CopyImage', 'CreateImage', 'RegisterImage'],
    'imageId',
    'InvalidAMIID.NotFound',
    "The image id '[%]' does not exist",
  ),
  vpc: byId(['CreateVpc'], 'vpcId', 'InvalidVpcID.NotFound', "The vpc ID '%' does not exist"),
  subnet: byId(['CreateSubnet'], 'subnetId', 'InvalidSubnetID.NotFound', "The subnet ID '%' does not exist"),
  'security-group': byId(
    ['CreateSecurityGroup'],
    'groupId',
    'InvalidGroup.NotFound',
    "The security group '%' does not exist",
  ),
  'route-table': byId(
    ['CreateRouteTable'],
    'routeTableId',
    'InvalidRouteTableID.NotFound',
    "The routeTable ID '%' does not exist",
  ),
  'internet-gateway': byId(
    ['CreateInternetGateway'],
    'internetGatewayId',
    'InvalidInternetGatewayID.NotFound',
    "The internetGateway ID '%' does not exist",
  ),
  'nat-gateway': byId(
    ['CreateNatGateway'],
    'natGatewayId',
    'NatGatewayNotFound',
    'The Nat Gateway % was not found',
  ),
  'network-interface': byId(
    ['CreateNetworkInterface'],
    'networkInterfaceId',
    'InvalidNetworkInterfaceID.NotFound',
    "The networkInterface ID '%' does not exist",
  ),
  'prefix-list': byId(
    ['CreateManagedPrefixList'],
    'prefixListId',
    'InvalidPrefixListID.NotFound',
    "The prefix list ID '%' does not exist",
  ),
  address: byId(
    ['AllocateAddress'],
    'allocationId',
    'InvalidAllocationID.NotFound',
    "The allocation ID '%' does not exist",
  ),
  'key-pair': {
    madeBy: ['CreateKeyPair', 'ImportKeyPair'],
    names: [
      {
        member: 'keyName',
        parameters: /(^|\.)KeyName(\.|$)/,
        code: 'InvalidKeyPair.NotFound',
        message: "The key pair '%' does not exist",
      },
    ],
  },
  'launch-template': {
    madeBy: ['CreateLaunchTemplate'],
    names: [
      {
        member: 'launchTemplateId',
        code: 'InvalidLaunchTemplateId.NotFound',
        message: 'The specified launch template, with template ID %, does not exist.',
      },
      {
        member: 'launchTemplateName',
        parameters: /(^|\.)LaunchTemplateName(\.|$)/,
        code: 'InvalidLaunchTemplateName.NotFoundException',
        message: 'The specified launch template, with template name %, does not exist.',
      },
    ],
  },
  'instance-profile': {
    madeBy: ['CreateInstanceProfile'],
    names: [
      {
        member: 'InstanceProfileName',
        parameters: /(^|\.)IamInstanceProfile\.Name$/,
        code: 'InvalidParameterValue',
        message:
          'Value (%) for parameter iamInstanceProfile.name is invalid. Invalid IAM Instance Profile name',
      },
      {
        member: 'Arn',
        parameters: /(^|\.)IamInstanceProfile\.Arn$/,
        code: 'InvalidParameterValue',
        message:
          'Value (%) for parameter iamInstanceProfile.arn is invalid. Invalid IAM Instance Profile ARN',
      },
    ],
  },
};

/** A created resource, identified by one of its names. */
export interface Made {
  readonly name: string;
  readonly naming: Naming;
}

/** Extracts all names of the resources that a response reports as created. Undefined if the action creates none of these kinds. */
export function madeIn(
  action: string,
  answer: string,
): { readonly kind: ResourceKind; readonly made: readonly Made[] } | undefined {
  const kind = resourceKinds.find((one) => kinds[one].madeBy.includes(action));
  if (kind === undefined) return undefined;
  const made = kinds[kind].names.flatMap((naming) =>
    namesIn(answer, naming.member).map((name) => ({ name, naming })),
  );
  return { kind, made };
}

function namesIn(answer: string, member: string): string[] {
  const found = answer.matchAll(new RegExp(`<${member}>([^<]+)</${member}>`, 'g'));
  return [...new Set([...found].map(([, name]) => name ?? ''))];
}

/** Whether a parameter refers to the resource. Filters are excluded, because searching for a missing resource is not an error. */
export function names({ name, naming }: Made, parameter: string, value: string): boolean {
  return value === name && !parameter.startsWith('Filter.') && (naming.parameters?.test(parameter) ?? true);
}

/** Creates EC2's NotFound error for the resource. */
export function unknownResource({ name, naming }: Made): ApiError {
  return new ApiError(naming.code, naming.message.replace('%', name));
}
