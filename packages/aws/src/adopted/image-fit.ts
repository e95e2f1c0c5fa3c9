import {
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  type EC2Client,
  type Image as Ec2Image,
} from '@aws-sdk/client-ec2';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import type { Image } from '@moult/rolling-upgrade/internal';
import type { Clients } from '../calls/clients.js';
import { describeInstances } from '../ec2/instance.js';
import { tagKeys, tagOf } from '../ec2/tags.js';
import {
  featureMismatches,
  type ImageFeatures,
  imageFeatures,
  type InstanceFeatures,
  instanceFeatures,
} from './image-features.js';
import type { AdoptedSite } from './site.js';

/** A user's own image, with the properties that determine whether it can replace an instance's root volume. */
export interface ImageFit {
  readonly kind: 'found';
  readonly image: Image;
  readonly architecture: string;
  readonly virtualization: string;
  /** The size of its root volume; null if EC2 does not report it. */
  readonly rootGiB: number | null;
  /** The image's billing code, boot mode and similar properties. Omit to skip comparing them with the instances'. */
  readonly features?: ImageFeatures;
}

/** The properties of an instance that an image must be compatible with. */
export interface InstanceFit {
  readonly node: string;
  readonly architecture: string;
  readonly virtualization: string;
  readonly rootGiB: number;
  /** The instance's billing code, boot mode and similar properties. Omit to skip comparing them with the image's. */
  readonly features?: InstanceFeatures;
}

/** Why no usable image was found. */
interface NoImage {
  readonly kind: 'none';
  readonly because: string;
}

/** Finds an image by its id, by its name (the account's newest match; `*` is a wildcard), or through an SSM parameter that holds its id. */
export async function findNamedImage(
  clients: Pick<Clients, 'ec2Reads' | 'ssm'>,
  said: string,
): Promise<ImageFit | NoImage> {
  const wanted = said.trim();
  const name = wanted.replace(/^ssm:/, '');
  const id = /^(ssm:|\/)/.test(wanted) ? await readImageParameter(clients, name) : wanted;
  if (id === null) return { kind: 'none', because: `The SSM parameter ${name} has no image id.` };
  const which = /^ami-[0-9a-f]+$/.test(id)
    ? { Filters: [{ Name: 'image-id', Values: [id] }], IncludeDeprecated: true }
    : { Owners: ['self'], Filters: [{ Name: 'name', Values: [id] }] };
  const { Images = [] } = await clients.ec2Reads.send(new DescribeImagesCommand(which));
  const found = Images.filter(({ State }) => State === 'available').sort((one, other) =>
    (other.CreationDate ?? '').localeCompare(one.CreationDate ?? ''),
  );
  const [newest] = found;
  if (newest?.ImageId !== undefined) return fitOf({ ...newest, ImageId: newest.ImageId });
  const states = Images.map(({ ImageId = '', State = '' }) => `${ImageId} is ${State}`).join(', ');
  const because = `There is no image ${wanted} to use${states === '' ? '' : `: ${states}`}.`;
  return { kind: 'none', because };
}

/** Why an image cannot replace the root volumes of these instances, one sentence per reason. Pure. */
export function unfitFor(image: ImageFit, instances: readonly InstanceFit[]): readonly string[] {
  // EC2 cannot replace a root volume from a Marketplace image, but accepts a custom image built from one (EC2 User Guide, "Replace a root
  // volume").
  if (image.features?.source === 'marketplace')
    return [
      `${image.image.id} is an AWS Marketplace image, which EC2 cannot use to replace a root volume: build your own image from it.`,
    ];
  return instances.flatMap(({ node, architecture, virtualization, rootGiB, features }) => [
    ...(architecture === image.architecture
      ? []
      : [`${node} is ${architecture}, and ${image.image.id} is for ${image.architecture}.`]),
    ...(virtualization === image.virtualization
      ? []
      : [
          `${node} is virtualized by ${virtualization}, and ${image.image.id} is for ${image.virtualization}.`,
        ]),
    ...(image.rootGiB === null || image.rootGiB >= rootGiB
      ? []
      : [
          `The root volume of ${node} has ${String(rootGiB)} GiB, and that of ${image.image.id} ${String(image.rootGiB)}: build the image with ${String(rootGiB)}.`,
        ]),
    ...(features === undefined || image.features === undefined
      ? []
      : featureMismatches({ ...image.features, id: image.image.id }, { ...features, node })),
  ]);
}

/** Reads the properties of a cluster's instances that an image must be compatible with. */
export async function readInstanceRequirements(
  ec2: EC2Client,
  { nodes }: Pick<AdoptedSite, 'nodes'>,
): Promise<readonly InstanceFit[]> {
  const ids = nodes.map(({ instance }) => instance);
  const which = { Filters: [{ Name: 'instance-id', Values: ids }] };
  const [found, { Reservations = [] }] = await Promise.all([
    describeInstances(ec2, which),
    ec2.send(new DescribeInstancesCommand(which)),
  ]);
  const described = Reservations.flatMap(({ Instances = [] }) => Instances);
  const roots = found.flatMap(({ root }) => root ?? []);
  const { Volumes = [] } =
    roots.length === 0
      ? {}
      : await ec2.send(new DescribeVolumesCommand({ Filters: [{ Name: 'volume-id', Values: roots }] }));
  const sizes = new Map(Volumes.map(({ VolumeId, Size = 0 }) => [VolumeId, Size]));
  return found.map(({ id, architecture, virtualization, root }) => ({
    node: nodes.find(({ instance }) => instance === id)?.name ?? id,
    architecture,
    virtualization,
    rootGiB: sizes.get(root) ?? 0,
    features: instanceFeatures(described.find(({ InstanceId }) => InstanceId === id) ?? {}),
  }));
}

function fitOf(found: Ec2Image & { readonly ImageId: string }): ImageFit {
  const { ImageId: id, Name = id, CreationDate = '', RootDeviceName, BlockDeviceMappings = [] } = found;
  const root = BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName)?.Ebs;
  const status = tagOf(found.Tags, tagKeys.status) === 'revoked' ? 'revoked' : 'released';
  return {
    kind: 'found',
    // Unless it was revoked, a user's own image is treated as tested, because testing it is the user's responsibility. If it is broken, the first upgraded node
    // (the canary) reveals that.
    image: { id, name: Name, version: CreationDate.slice(0, 10) || 'undated', status },
    architecture: found.Architecture ?? 'x86_64',
    virtualization: found.VirtualizationType ?? 'hvm',
    rootGiB: root?.VolumeSize ?? null,
    features: imageFeatures(found),
  };
}

async function readImageParameter({ ssm }: Pick<Clients, 'ssm'>, name: string): Promise<string | null> {
  const { Parameter } = await ssm.send(new GetParameterCommand({ Name: name }));
  const value = Parameter?.Value?.trim() ?? '';
  return /^ami-[0-9a-f]+$/.test(value) ? value : null;
}
