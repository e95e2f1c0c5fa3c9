import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { type BuildResult, describeImage, tagKeys, tagList, tagRecord } from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { readGuestScripts } from '../apply/guest-scripts.js';
import { type PinnedImage, readLockFile, writeLockFile } from '../../definition/lock-file.js';
import { recipeDigest, type ResolvedCluster } from '../../definition/resolved.js';
import { type BuildContext, locationOf } from './build-context.js';
import { imageTagsFor, type Recipe, requireUsableKey } from './recipes.js';

/**
 * Builds an image in the region of the environment `builder`, and records its id in the lock file.
 * @throws {CommandFailed} before an instance is launched, if the image could not be shared or would hold another service version.
 */
export async function pinImage(
  context: BuildContext,
  { recipe, builder }: { readonly recipe: Recipe; readonly builder: DefinedCluster },
  refresh: boolean,
): Promise<PinnedImage> {
  const { account } = context;
  const { region } = locationOf(builder);
  requireUsableKey(recipe, builder, { account, region });
  // `--refresh` adds the current time to the image's version, so that the builder does not reuse the previous image.
  const refreshed = refresh ? { refreshed: context.now().toISOString() } : {};
  const definition = { ...builder.definition, image: { ...builder.definition.image, ...refreshed } };
  const { name, service } = definition;
  context.say(`${name}: building ${service.name} ${service.version} in ${region}`);
  const guestScripts = await readGuestScripts(builder);
  const ec2 = await context.ec2(region);
  // `image prune` finds a cluster's images by this tag.
  const ownerKey = `${tagKeys.builtFor}${name}`;
  const owner = { [ownerKey]: 'true' };
  const { imageId, base } = await context.bake(
    { ...builder, definition },
    {
      ec2,
      tags: { ...imageTagsFor(recipe, builder), ...owner },
      kmsKey: builder.access.kmsKey,
      onSources: (sources) => requireVersion(service, sources),
    },
  );
  const tags = tagRecord((await describeImage(ec2, imageId))?.Tags);
  // The builder may have reused the image of another cluster with the same recipe.
  if (!(ownerKey in tags))
    await ec2.send(new CreateTagsCommand({ Resources: [imageId], Tags: tagList(owner) }));
  const { [tagKeys.sources]: sources, [tagKeys.vpcBlocks]: vpcBlocks } = tags;
  const pinned: PinnedImage = {
    imageId,
    account,
    region,
    serviceVersion: service.version,
    base: base.name,
    ...(sources === undefined ? {} : { sources }),
    ...(vpcBlocks === undefined ? {} : { vpcBlocks }),
    guestScripts,
    ...refreshed,
  };
  // The lock file is read only after the build, which takes minutes in which another command may have changed it.
  const lock = await readLockFile(builder.imageFolder);
  const pins = { ...lock[name], [recipeDigest(definition)]: pinned };
  await writeLockFile(builder.imageFolder, { ...lock, [name]: pins });
  context.say(`${name}: pinned ${imageId}`);
  return pinned;
}

/** Safety rule: a pinned image holds the version that the definition names, and never a fallback. */
function requireVersion(
  { name, version }: ResolvedCluster['service'],
  sources: BuildResult['sources'],
): void {
  const found = sources.find((source) => source.name === name)?.version;
  if (found === version) return;
  const because = `The definition names ${name} ${version}, but the image would hold ${found ?? 'an unknown version'}. Build where the publisher's download is reachable, set service.source, or change service.version.`;
  throw CommandFailed.of('source', 4, because);
}
