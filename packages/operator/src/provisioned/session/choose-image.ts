import { findImage } from '@moult/aws/internal';
import type { ExistingNetwork } from '@moult/cluster-stack/internal';
import type { Image } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { overlap } from './free-block.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';

/** The image to roll out, and the version of the service in it. */
export interface ChosenImage {
  readonly image: Image;
  readonly serviceVersion: string;
  /** For an image that converts data: the service version that it runs on the old data until the conversion. Absent for other images. */
  readonly convertsFrom?: string;
  /** Why the image must not begin a conversion, if there is a reason. */
  readonly conversionBlocker?: string;
  /** `x86_64` or `arm64`. Absent if EC2 does not report it. */
  readonly architecture?: string;
  /** The name of the image's root device, if EC2 reports it. */
  readonly rootDevice?: string;
  /** Set if the image routes its service address to every CIDR block of the VPC. */
  readonly routesAllBlocks?: true;
  /** Set if the image makes its service sync a write before it acknowledges it, which older images did not. */
  readonly syncsWrites?: true;
}

/**
 * Finds the release's image: by name and version, or the one that was named by its id.
 * @throws {CommandFailed} (4) when there is none that passed its tests.
 */
export async function chooseImage(
  ec2: EC2Client,
  release: DesiredDeployment,
  id: string | null,
  hints: CommandHints,
): Promise<ChosenImage> {
  const found = await findImage(ec2, release.image, id ?? undefined);
  if (found.kind === 'none') {
    throw CommandFailed.of('image-not-found', 4, found.because, hints.build?.(release.image));
  }
  const serviceVersion = found.versions[release.service.name];
  const convertsFrom = found.versions[`${release.service.name}-before`];
  if (serviceVersion !== undefined) {
    const { kind: _kind, versions: _versions, convertsStandby, ...features } = found;
    return {
      ...features,
      serviceVersion,
      ...(convertsFrom !== undefined && {
        convertsFrom,
        ...findConversionBlocker(release, found.image, convertsStandby),
      }),
    };
  }
  throw CommandFailed.of(
    'service-version-required',
    4,
    `Image ${found.image.id} has no tag with its version of ${release.service.name}: build it with @moult/image-builder.`,
  );
}

/** Safety rule: an image that converts no standby accepts commits while only the primary has the converted data. */
function findConversionBlocker(
  release: DesiredDeployment,
  image: Image,
  convertsStandby: boolean | undefined,
): Pick<ChosenImage, 'conversionBlocker'> {
  const isUnsafe = release.service.provisioning?.convertsWithStandby === true && convertsStandby !== true;
  const conversionBlocker = `image ${image.id} was built by an older Moult, and would keep new commits on one volume. Build it again (a definition's with --refresh)`;
  return isUnsafe ? { conversionBlocker } : {};
}

/** Warns if nodes are in a secondary CIDR block of the VPC and the image may route only to the primary one. Pure. */
export function secondaryBlockCautions(
  { image, routesAllBlocks }: ChosenImage,
  network: Pick<ExistingNetwork, 'blocks' | 'serviceAddresses'> | undefined,
): readonly string[] {
  const [primary] = network?.blocks ?? [];
  if (network === undefined || primary === undefined || routesAllBlocks === true) return [];
  if (Object.values(network.serviceAddresses).every((address) => overlap(primary, `${address}/32`)))
    return [];
  return [
    `Nodes are outside the VPC's primary CIDR block ${primary}, and image ${image.id} is not tagged as supporting that. ` +
      'Members that check their peers’ addresses would reject each other: build the image again.',
  ];
}
