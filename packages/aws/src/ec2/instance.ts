import {
  paginateDescribeInstances,
  type DescribeInstancesCommandInput,
  type EC2Client,
  type Tag,
} from '@aws-sdk/client-ec2';
import type { ObservedInstance } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';

const tags = z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]);

const instanceSchema = z.object({
  InstanceId: z.string(),
  ImageId: z.string(),
  State: z.object({
    Name: z.enum(['pending', 'running', 'stopping', 'stopped', 'shutting-down', 'terminated']),
  }),
  StateReason: z.object({ Code: z.string().optional(), Message: z.string().optional() }).optional(),
  Placement: z.object({ AvailabilityZone: z.string() }),
  PublicIpAddress: z.string().optional(),
  PrivateIpAddress: z.string().optional(),
  // EC2 always reports the architecture and the virtualization type. The fallback values describe a typical older instance.
  Architecture: z.string().default('x86_64'),
  VirtualizationType: z.string().default('hvm'),
  RootDeviceName: z.string().optional(),
  BlockDeviceMappings: z
    .array(
      z.object({
        DeviceName: z.string(),
        Ebs: z
          .object({
            VolumeId: z.string(),
            DeleteOnTermination: z.boolean().optional(),
            AttachTime: z.date().optional(),
          })
          .optional(),
      }),
    )
    .default([]),
  NetworkInterfaces: z
    .array(
      z.object({
        NetworkInterfaceId: z.string(),
        Attachment: z.object({ DeviceIndex: z.int() }).optional(),
        PrivateIpAddresses: z.array(z.object({ PrivateIpAddress: z.string() })).default([]),
      }),
    )
    .default([]),
  Tags: tags,
});

/** A block device of an instance, and its DeleteOnTermination flag. */
interface DeviceFacts {
  readonly device: string;
  readonly volume: string;
  readonly endsWithInstance: 'yes' | 'no' | 'unread';
}

/** The validated description of an EC2 instance. */
export interface InstanceFacts {
  readonly id: string;
  readonly image: string;
  readonly state: ObservedInstance['state'];
  /** The reason that EC2 reports for the instance's state, if any. */
  readonly because: string | undefined;
  /** Set if EC2 has stopped the instance for a scheduled retirement. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_StateReason.html */
  readonly isRetired?: true;
  readonly zone: string;
  /** For example `x86_64` or `arm64`. */
  readonly architecture: string;
  /** `hvm` or `paravirtual`. */
  readonly virtualization: string;
  readonly publicAddress: string | undefined;
  readonly privateAddress: string | undefined;
  /** The instance's primary network interface; undefined once the instance is terminated. */
  readonly interface: { readonly id: string; readonly addresses: readonly string[] } | undefined;
  /** The id of the instance's root volume; undefined if a failed root volume replacement has left it without one. */
  readonly root: string | undefined;
  /** When the instance's root volume was attached. */
  readonly rootAttachedAt?: Date;
  /** The device name of the root volume, even if none is attached. */
  readonly rootDevice?: string;
  /** Every device name in use, the root's included. */
  readonly deviceNames: readonly string[];
  /** All volumes except the root volume. Each is treated as holding data, regardless of who created it. */
  readonly data: readonly DeviceFacts[];
  readonly tags: readonly Tag[];
}

/** Parses one instance from an EC2 response. Throws an Error that names any missing field. */
function parseInstance(raw: unknown): InstanceFacts {
  const parsed = instanceSchema.safeParse(raw);
  if (!parsed.success)
    throw new Error(
      `EC2 returned an unexpected description of an instance: ${z.prettifyError(parsed.error)}`,
    );
  const one = parsed.data;
  const primary = one.NetworkInterfaces.find((card) => card.Attachment?.DeviceIndex === 0);
  const root = one.BlockDeviceMappings.find(({ DeviceName }) => DeviceName === one.RootDeviceName)?.Ebs;
  return {
    id: one.InstanceId,
    image: one.ImageId,
    state: one.State.Name,
    because: one.StateReason?.Message,
    ...(one.StateReason?.Code === 'Server.ScheduledStop' && { isRetired: true }),
    zone: one.Placement.AvailabilityZone,
    architecture: one.Architecture,
    virtualization: one.VirtualizationType,
    publicAddress: one.PublicIpAddress,
    privateAddress: one.PrivateIpAddress,
    interface: primary && {
      id: primary.NetworkInterfaceId,
      addresses: primary.PrivateIpAddresses.map((address) => address.PrivateIpAddress),
    },
    root: root?.VolumeId,
    ...(root?.AttachTime === undefined ? {} : { rootAttachedAt: root.AttachTime }),
    ...(one.RootDeviceName === undefined ? {} : { rootDevice: one.RootDeviceName }),
    deviceNames: one.BlockDeviceMappings.map((mapping) => mapping.DeviceName),
    data: one.BlockDeviceMappings.flatMap(({ DeviceName: device, Ebs }) =>
      device === one.RootDeviceName || Ebs === undefined
        ? []
        : [{ device, volume: Ebs.VolumeId, endsWithInstance: endsWith(Ebs.DeleteOnTermination) }],
    ),
    tags: one.Tags,
  };
}

function endsWith(flag: boolean | undefined): DeviceFacts['endsWithInstance'] {
  if (flag === undefined) return 'unread';
  return flag ? 'yes' : 'no';
}

/** Describes all instances that match the ids or filters, across all pages. */
export async function describeInstances(
  ec2: EC2Client,
  which: Pick<DescribeInstancesCommandInput, 'InstanceIds' | 'Filters'>,
): Promise<readonly InstanceFacts[]> {
  // EC2 rejects a page size together with ids, and a batch of ids fits one page.
  const pageSize = which.InstanceIds === undefined ? { pageSize: 1000 } : {};
  const found: InstanceFacts[] = [];
  for await (const page of paginateDescribeInstances({ client: ec2, ...pageSize }, which)) {
    for (const { Instances = [] } of page.Reservations ?? []) found.push(...Instances.map(parseInstance));
  }
  return found;
}

/** One instance. Rejects with `InvalidInstanceID.NotFound` while EC2 does not show it. */
export async function describeInstance(ec2: EC2Client, id: string): Promise<InstanceFacts> {
  const [one] = await describeInstances(ec2, { InstanceIds: [id] });
  if (one !== undefined) return one;
  throw Object.assign(new Error(`${id} is not visible`), { name: 'InvalidInstanceID.NotFound' });
}
