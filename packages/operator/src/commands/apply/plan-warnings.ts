import type { EC2Client } from '@aws-sdk/client-ec2';
import { findInstanceType } from '@moult/aws/internal';
import type { ServiceImages } from '@moult/image-builder';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { isProduction } from '../../definition/production.js';
import { readPin } from '../../definition/lock-file.js';
import type { ResolvedCluster } from '../../definition/resolved.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { compareGuestScripts } from './guest-scripts.js';
import { toImageRequest } from '../../definition/image-definition.js';

/** Gathers a plan's warnings about the version, the size and the image, a sentence each. `from` is the definition that runs, if any. */
export async function readPlanWarnings(
  cluster: DefinedCluster,
  from: ResolvedCluster | undefined,
  { ec2, now }: { readonly ec2: EC2Client; readonly now: Date },
): Promise<readonly string[]> {
  const { images, definition, imageFolder, hints, service } = cluster;
  if (images === null) return [];
  const scripts = await compareGuestScripts(cluster);
  const remedy = `A rehearsal uses the current ones. To update the image: ${hints.other('build', '--refresh').text}`;
  return [
    ...(from === undefined ? [] : await readSystemWarnings(cluster, images, from)),
    ...seriesWarnings(images, definition.service, now),
    ...(images.warnings?.(toImageRequest(definition, imageFolder)) ?? []),
    ...(service.provisioning?.warnings ?? []),
    ...(isProduction(cluster) ? await readSizeWarnings(images, definition, ec2) : []),
    ...(scripts.kind === 'different' ? [`${scripts.sentence} ${remedy}`] : []),
  ];
}

function seriesWarnings(
  { series, testedVersions = [] }: ServiceImages,
  { name, version }: ResolvedCluster['service'],
  now: Date,
): readonly string[] {
  if (series === undefined) return [];
  const found = Object.entries(series).find(([prefix]) => version.startsWith(`${prefix}.`));
  const endOfLife = found?.[1].endOfLife;
  const ran = found !== undefined && testedVersions.some((one) => one.startsWith(`${found[0]}.`));
  const subject = `The release series of ${name} ${version}`;
  const hasEnded =
    endOfLife === 'past' || (endOfLife !== undefined && endOfLife < now.toISOString().slice(0, 10));
  const since = endOfLife === 'past' ? '' : ` on ${String(endOfLife)}`;
  return [
    ...(hasEnded
      ? [`${subject} reached its end of life${since}, and gets no more public security fixes.`]
      : []),
    ...(ran ? [] : [`${subject} has never run in Moult's tests. Rehearse it first.`]),
  ];
}

async function readSizeWarnings(
  { production }: ServiceImages,
  { service, instanceType, volume }: ResolvedCluster,
  ec2: EC2Client,
): Promise<readonly string[]> {
  if (production === undefined) return [];
  const { minMemoryGiB, minVolumeGiB } = production;
  const below = (subject: string, foundGiB: number, minGiB: number): readonly string[] =>
    foundGiB < minGiB
      ? [
          `${subject} is ${String(foundGiB)} GiB; ${service.name} in production should have at least ${String(minGiB)} GiB.`,
        ]
      : [];
  const memory = `The memory of ${instanceType}`;
  const burstable = `${instanceType} is burstable: under sustained load, its disk and network are throttled, and its CPU is throttled or costs extra. For production, use a type like ${production.instanceType}.`;
  return [
    ...(/^t\d/.test(instanceType) ? [burstable] : []),
    // The checks of the account refuse a type that does not exist.
    ...(await findInstanceType(ec2, instanceType).then(
      (type) => (type?.memoryMiB === undefined ? [] : below(memory, type.memoryMiB / 1024, minMemoryGiB)),
      (error: unknown) => [`${memory} could not be checked: ${errorMessage(error)}`],
    )),
    ...below('Each data volume', volume.sizeGiB, minVolumeGiB),
  ];
}

async function readSystemWarnings(
  { definition, imageFolder, pinned }: DefinedCluster,
  images: ServiceImages,
  from: ResolvedCluster,
): Promise<readonly string[]> {
  const describe = (one: ResolvedCluster): string => {
    const request = toImageRequest({ ...one, service: { ...one.service, settings: {} } }, imageFolder);
    // Another Moult may have accepted a stored definition that this recipe cannot build.
    if (images.problems(request).length > 0) return 'an unknown one';
    return images.image(request).base.name.replace(/^debian-(\d+)-\w+-\*$/, 'Debian $1');
  };
  const [before, after] = [describe(from), describe(definition)];
  const effect = 'Its kernel and libraries can change performance and the sort order of text.';
  if (before !== after) return [`The operating system changes from ${before} to ${after}. ${effect}`];
  // The user's own name pattern may match images of several systems.
  if (!after.includes('*') || pinned === null || (await readPin(imageFolder, from))?.base === pinned.base)
    return [];
  return [`The operating system may change, because ${after} now selects ${pinned.base}. ${effect}`];
}
