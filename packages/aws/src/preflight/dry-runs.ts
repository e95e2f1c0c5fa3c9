import {
  CreateVolumeCommand,
  CreateVpcCommand,
  type EC2Client,
  type ResourceType,
  RunInstancesCommand,
  type RunInstancesCommandInput,
  type TagSpecification,
} from '@aws-sdk/client-ec2';
import { ownerTags } from '../ec2/cluster.js';
import { toTags } from '../ec2/tags.js';

/** The resources that a command is about to create, as far as a dry run can check them. */
export interface PlannedResources {
  readonly environment: string;
  readonly cluster: string;
  /** The user's own tags, which a policy of the organisation may require. */
  readonly tags?: Readonly<Record<string, string>>;
  /** The number of new VPCs, and a zone for new volumes; null if the stack already exists. */
  readonly stack: { readonly vpcs: number; readonly zone: string } | null;
  readonly machine: {
    readonly imageId: string;
    readonly instanceType: string;
    /** The existing subnet that a new cluster will use. Omit if it gets its own VPC: the default subnet then stands in. */
    readonly subnet?: { readonly id: string; readonly publicAddress: boolean };
    /** The launch template to use for the dry run of a launch; null while the cluster has none. */
    readonly from: {
      readonly template: string;
      readonly version: number;
      readonly subnetId: string;
      /** Set for a cluster in an existing VPC, whose launches describe their network interface. */
      readonly securityGroupId?: string;
    } | null;
  } | null;
}

/** A call that EC2 would deny, and its error message. */
export interface DeniedCall {
  readonly action: string;
  readonly because: string;
  /** Set if the dry run used placeholders for resources that do not exist yet, so the real request may still be allowed. */
  readonly standIn?: true;
}

/**
 * Checks with `DryRun` whether EC2 would allow the calls that create a cluster. Unlike IAM's simulator, this includes the organisation's
 * policies. Creates nothing. Rejects with EC2's error if the result is inconclusive.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/CommonParameters.html
 */
export async function listDeniedCalls(
  ec2: EC2Client,
  made: PlannedResources,
): Promise<readonly DeniedCall[]> {
  const tagged = (...types: ResourceType[]): TagSpecification[] =>
    types.map((ResourceType) => ({ ResourceType, Tags: toTags(ownerTags({ ...made, nodes: [] })) }));
  const { stack, machine } = made;
  const answers = await Promise.all([
    stack === null || stack.vpcs === 0 ? null : dryRunCreateVpc(ec2, tagged('vpc')),
    stack === null ? null : dryRunCreateVolume(ec2, stack.zone, tagged('volume')),
    machine === null ? null : launchDenied(ec2, machine, tagged('instance', 'volume', 'network-interface')),
  ]);
  return answers.flatMap((answer) => answer ?? []);
}

function dryRunCreateVpc(ec2: EC2Client, TagSpecifications: TagSpecification[]): Promise<DeniedCall | null> {
  const command = new CreateVpcCommand({ DryRun: true, CidrBlock: '10.0.0.0/16', TagSpecifications });
  return dryRun('ec2:CreateVpc', () => ec2.send(command));
}

/** Dry-runs the creation of a data volume like the stack's. */
function dryRunCreateVolume(
  ec2: EC2Client,
  AvailabilityZone: string,
  TagSpecifications: TagSpecification[],
): Promise<DeniedCall | null> {
  const disk = { Size: 8, VolumeType: 'gp3', Encrypted: true } as const;
  const command = new CreateVolumeCommand({ ...disk, DryRun: true, AvailabilityZone, TagSpecifications });
  return dryRun('ec2:CreateVolume', () => ec2.send(command));
}

async function launchDenied(
  ec2: EC2Client,
  { imageId: ImageId, instanceType, subnet, from }: NonNullable<PlannedResources['machine']>,
  TagSpecifications: TagSpecification[],
): Promise<DeniedCall | null> {
  const named =
    subnet === undefined
      ? {}
      : {
          NetworkInterfaces: [
            { DeviceIndex: 0, SubnetId: subnet.id, AssociatePublicIpAddress: subnet.publicAddress },
          ],
        };
  const where =
    from === null
      ? {
          InstanceType: instanceType as never,
          MetadataOptions: { HttpTokens: 'required' as const },
          ...named,
        }
      : {
          LaunchTemplate: { LaunchTemplateId: from.template, Version: String(from.version) },
          ...placeOf(from),
        };
  const command = new RunInstancesCommand({
    ...where,
    DryRun: true,
    ImageId,
    MinCount: 1,
    MaxCount: 1,
    TagSpecifications,
  });
  const denied = await dryRun('ec2:RunInstances', () => ec2.send(command));
  if (denied === null || from !== null) return denied;
  // This dry run lacks the cluster's launch template, security group and instance profile. A policy may allow only those, so only an
  // explicit deny is meaningful.
  return denied.because.includes('explicit deny') ? { ...denied, standIn: true } : null;
}

/** The same network parameters as in a real launch. */
function placeOf({
  subnetId: SubnetId,
  securityGroupId,
}: NonNullable<NonNullable<PlannedResources['machine']>['from']>): Partial<RunInstancesCommandInput> {
  if (securityGroupId === undefined) return { SubnetId };
  const card = { DeviceIndex: 0, SubnetId, Groups: [securityGroupId], AssociatePublicIpAddress: false };
  return { NetworkInterfaces: [card] };
}

async function dryRun(action: string, call: () => Promise<unknown>): Promise<DeniedCall | null> {
  try {
    await call();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if (error.name === 'DryRunOperation') return null;
    // Without a default VPC, the launch of a cluster that has no subnet yet cannot be tested.
    if (error.name === 'VPCIdNotSpecified') return null;
    // Drop the encoded detail, which only AWS can decode.
    if (error.name === 'UnauthorizedOperation')
      return { action, because: error.message.replace(/\s*Encoded authorization failure message.*$/s, '') };
    throw error;
  }
  throw new Error(`${action}: EC2 did not say whether it would be allowed`);
}
