import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import {
  descriptionsIn,
  type DescriptionFile,
  shippedDescriptions,
  testedVersions,
} from '@moult/described-service/internal/files';
import type { ServiceEntry } from '@moult/operator/internal';
import type { ServiceImages } from '@moult/image-builder';
import type { ServiceDefinition } from '@moult/service';
import { builtInServices } from '../built-in.js';

/** Lists the built-in descriptions, and those in some folders. A later one replaces an earlier one of the same name. */
export function listDescriptions(...folders: readonly string[]): readonly DescriptionFile[] {
  const all = [...shippedDescriptions(), ...folders.flatMap((folder) => descriptionsIn(folder))];
  return [...new Map(all.map((file) => [file.name, file])).values()];
}

/**
 * Lists the services for the clusters of a folder: the built-in ones, the described ones, and `definitions`. A later one replaces an
 * earlier one of the same name. A description is read only when a command needs its service.
 */
export function listServices(
  folder: string,
  definitions: readonly ServiceDefinition[] = [],
): readonly ServiceEntry[] {
  const all: readonly ServiceEntry[] = [
    ...builtInServices,
    ...listDescriptions(folder).map((file) => ({
      name: file.name,
      isOwnDescription: dirname(file.path) === folder,
      load: async () => {
        const { describedService, loadDescription } = await import('@moult/described-service');
        return describedService(await loadDescription(file));
      },
      ...((dirname(file.path) === folder || hasCreateKey(file)) && {
        images: () => loadDescribedImages(file, dirname(file.path) === folder),
      }),
    })),
    ...definitions.map((one) => ({ name: one.name, load: () => Promise.resolve(one) })),
  ];
  return all.filter((one) => one === all.findLast(({ name }) => name === one.name));
}

/** The help text needs the answer without a YAML parser, which only the plain layout of the shipped files allows. */
function hasCreateKey({ path }: DescriptionFile): boolean {
  return /^create:/m.test(readFileSync(path, 'utf8'));
}

async function loadDescribedImages(file: DescriptionFile, isOwn: boolean): Promise<ServiceImages> {
  const tested = isOwn ? undefined : testedVersions[file.name];
  return {
    ...(await buildImages(file, isOwn)),
    ...(tested && { testedVersions: tested }),
    shippedRecipe: await readShippedRecipe(file.name),
  };
}

async function readShippedRecipe(name: string): Promise<ServiceImages['shippedRecipe']> {
  const file = shippedDescriptions().find((one) => one.name === name && hasCreateKey(one));
  const images = file && (await buildImages(file, true));
  return images?.recordRecipe?.(images.defaultVersion);
}

async function buildImages(file: DescriptionFile, isOwn: boolean): Promise<ServiceImages> {
  const [{ loadDescription }, { describedImages }] = await Promise.all([
    import('@moult/described-service'),
    import('@moult/guest-files/described'),
  ]);
  const { create, server } = (await loadDescription(file)).description;
  if (create !== undefined)
    return describedImages({ name: file.name, create, openFile: server.openFile, isOwn });
  const { CommandFailed } = await import('@moult/service');
  const because = `${basename(file.path)} has no key "create", so clusters of ${file.name} can only be adopted.`;
  throw CommandFailed.of('invalid-definition', 1, because);
}

/** Reads a folder's own description of a service as one text, which contains its script files. Undefined if the folder has none. */
export async function readOwnDescription(folder: string, name: string): Promise<string | undefined> {
  const file = descriptionsIn(folder).find((one) => one.name === name);
  return file && (await import('@moult/described-service/internal')).inlineDescription(file);
}

/** Adds the descriptions in a project's folder, for a command in one of its subfolders. They replace services of the same name. */
export function withProjectDescriptions(
  services: readonly ServiceEntry[],
  folder: string,
): readonly ServiceEntry[] {
  const own = listServices(folder).filter((one) => one.isOwnDescription === true);
  return [...services.filter(({ name }) => !own.some((one) => one.name === name)), ...own];
}
