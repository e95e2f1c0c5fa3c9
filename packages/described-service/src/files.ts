import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** A description file. Its name is `SERVICE.moult.yaml`. */
export interface DescriptionFile {
  /** The name of the service. */
  readonly name: string;
  readonly path: string;
}

const fileName = /^([a-z][a-z0-9-]{0,39})\.moult\.ya?ml$/i;

/** The YAML service descriptions that ship with Moult. */
export function shippedDescriptions(): readonly DescriptionFile[] {
  return descriptionsIn(join(import.meta.dirname, '../descriptions'));
}

/** The path of the skeleton that `moult service init` copies. It calls its service `SERVICE_NAME`. */
export function locateSkeleton(): string {
  return join(import.meta.dirname, '../descriptions/skeleton.yaml');
}

/** Lists the service description files in a folder, by name. It does not read them, so importing this module loads no YAML parser. */
export function descriptionsIn(folder: string): readonly DescriptionFile[] {
  return readdirSync(folder)
    .toSorted()
    .flatMap((file) => {
      const [, name] = fileName.exec(file) ?? [];
      return name === undefined ? [] : [{ name: name.toLowerCase(), path: join(folder, file) }];
    });
}

/** The digests of the descriptions that commit eb48edb5 shipped. Today's files keep all of their checks. */
const releasedDigests: Readonly<Record<string, string>> = {
  nomad: '4ee38398d9fd55aee6024129433bd0e9afdf8e581fe5c06dcf927e219416fde7',
  valkey: 'd75679a97b5c51080fce7dc097910494f16646ff87a89a5247e6dc37cf77bd2c',
  vault: '4af4e810239d2830ec6d6f0687cef73115687d1c5eda1351814076111398df80',
};

/** Whether a file is the shipped successor of the description with this digest, and so may continue its runs. */
export function succeeds({ name, path }: DescriptionFile, digest = ''): boolean {
  return releasedDigests[name] === digest && shippedDescriptions().some((one) => one.path === path);
}
