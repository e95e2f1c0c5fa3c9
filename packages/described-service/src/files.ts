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

/** Lists the service description files in a folder, by name. It does not read them, so importing this module loads no YAML parser. */
export function descriptionsIn(folder: string): readonly DescriptionFile[] {
  return readdirSync(folder)
    .toSorted()
    .flatMap((file) => {
      const [, name] = fileName.exec(file) ?? [];
      return name === undefined ? [] : [{ name: name.toLowerCase(), path: join(folder, file) }];
    });
}
