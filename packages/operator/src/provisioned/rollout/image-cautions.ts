import type { ClusterInstance } from '@moult/aws/internal';
import { listImages } from '@moult/image-builder/internal';
import { errorMessage, type ObservedService } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import type { ChosenImage } from '../session/choose-image.js';
import type { ClusterSession } from '../session/cluster-session.js';

/** Warns about each image that nodes run and a repair can no longer launch. */
export async function readImageCautions(
  { clients, release, hints }: Pick<ClusterSession, 'clients' | 'release' | 'hints'>,
  instances: readonly Pick<ClusterInstance, 'image' | 'node'>[],
): Promise<readonly string[]> {
  // Without --refresh, a definition's build insists on the pinned image.
  const build =
    release.source === 'definition' ? hints.other('build', '--refresh') : hints.build?.(release.image);
  const remedy = `A failed node can be replaced only with another build of it${build === undefined ? '.' : `: ${build.text}`}`;
  const cautions = [...new Set(instances.map(({ image }) => image))].map(async (imageId) => {
    const nodes = instances.flatMap(({ image, node }) => (image === imageId ? (node ?? []) : []));
    const subject = `The image ${imageId} of ${nodes.sort().join(', ')}`;
    try {
      const [found] = await listImages(clients.ec2Reads, { imageId });
      if (found === undefined) return [`${subject} no longer exists. ${remedy}`];
      return found.status === 'revoked' ? [`${subject} is revoked. ${remedy}`] : [];
    } catch (error) {
      return [`${subject} could not be checked: ${errorMessage(error)}`];
    }
  });
  return (await Promise.all(cautions)).flat();
}

/** Adds a target's warnings to an observation, and those about what its image changes for the members. Pure. */
export function addCautions(
  seen: ObservedService,
  { provisioning }: Pick<ServiceDefinition, 'provisioning'>,
  {
    image,
    cautions = [],
  }: { readonly image: Pick<ChosenImage, 'syncsWrites'>; readonly cautions?: readonly string[] },
): ObservedService {
  const changes = image.syncsWrites === true ? provisioning?.describeSyncedWrites?.(seen) : undefined;
  return { ...seen, cautions: [...(seen.cautions ?? []), ...cautions, ...(changes ?? [])] };
}
