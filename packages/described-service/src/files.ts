import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';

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

/** The versions whose servers have run in Moult's tests, oldest first, for each shipped description that can create clusters. */
export const testedVersions: Readonly<Record<string, readonly string[]>> = {
  kafka: ['3.9.1', '4.1.0', '4.4.0'],
  zookeeper: ['3.8.0', '3.8.6', '3.9.3', '3.9.6'],
};

/** The path of the skeleton that `moult service init` copies. It calls its service `SERVICE_NAME`. */
export function locateSkeleton(): string {
  return join(import.meta.dirname, '../descriptions/skeleton.yaml');
}

/** The description at a path; undefined unless the file's name is `SERVICE.moult.yaml`. */
export function descriptionAt(path: string): DescriptionFile | undefined {
  const [, name] = fileName.exec(basename(path)) ?? [];
  return name === undefined ? undefined : { name: name.toLowerCase(), path };
}

/** Lists the service description files in a folder, by name. It does not read them, so importing this module loads no YAML parser. */
export function descriptionsIn(folder: string): readonly DescriptionFile[] {
  return readdirSync(folder)
    .toSorted()
    .flatMap((file) => descriptionAt(join(folder, file)) ?? []);
}

/**
 * The digests of the descriptions that earlier versions of Moult shipped, oldest first. Today's files keep all of their checks and calls.
 */
const releasedDigests: Readonly<Record<string, readonly string[]>> = {
  kafka: [
    '047fcc8da82ace365d9401b246d07cd85092bec6edafc3fec41badd3ff8bae60',
    '3db789d1eef64bd5fbf879faa072a222c0754dd567bc7fc6507bd35e0e3f8b92',
    'abd2bd898c1609d2daf05839de66027e0a1a6b59da8ef4907342a6b5f5bb53b6',
    'b7dd723c2bb307c8085db2c1a79e1c508659445e422a151aa924741a90f332e4',
    '773baa95e80829d7f2a17a496d7e7f1cb24b5c4620bba8c90daa9262fbe78c36',
    '66d482a2f81e058a28f75dc8ceb9505f23a4609b559d6eb03cbaf7685ce6f157',
    'e5a0840abd12212f04ebe78415af0161005708545f9b04424a7a9a4174a03da0',
    '688fafeba6b871560e97ed634953d247c381e3fbf7172c1e4ca9e044db1d32c0',
    '10aa831908774589ef4f8b0f3cf283a0304ca7fc7351cef5d2781abc0c9145be',
  ],
  nomad: [
    '4ee38398d9fd55aee6024129433bd0e9afdf8e581fe5c06dcf927e219416fde7',
    'df4e2fe04b5b2b3bcd8c2c77db010eee94b3e8a5ed5c34546fffa2c2d298c1f1',
    'eff189075d8f18b5584983ef3d38f72f7e62c8f12fd83922d4e8b51a941b909c',
  ],
  opensearch: ['abfe74cae312c38090665def87b51a949f68355efd6839059a56df020df52868'],
  valkey: [
    'd75679a97b5c51080fce7dc097910494f16646ff87a89a5247e6dc37cf77bd2c',
    'aecd2cb3940a994ed6f9aa152110123454091cda1be8f42fd58bb0fe6c507af5',
  ],
  vault: [
    '4af4e810239d2830ec6d6f0687cef73115687d1c5eda1351814076111398df80',
    '9308a95c6d0e61d395e1480316e7d5d2228ae97ee60befe4f848502d7a0363ba',
    'f5287b8897261626be2ece3b1e58c7fbc9e05d6f3315383852ba916238088f58',
    '2eb282d090b8cbf3c948cb6164512d0da44c8a50db5472b6eefd67ba87ec6773',
    'c1691a4589f90a33310697417f99a098b792173a8ba3ab2dd51208ff93f7b7a0',
    '1abb1bf7a001db7476fae31f88cf2b2ba496d1770a8dabd17fd38941d01b0b58',
  ],
  zookeeper: [
    'e0794a34c4542034ceb479c49f76dd5fef82e3714e09b78dcda4bc4d8b933f1c',
    'e7227fdc3634de0f7f73fc2894f93ff66f082d9db930362dc224f219345ef2da',
    '6ca392047ed80cd1b87ad9ed1ccc95f097347c161f29c220c1cb5734366d6bcb',
    '60696f6becdf1b83eb6d3254d8c88fd1935fc8b1966a1b99944b492298f95854',
  ],
};

/** Whether a file is the shipped successor of the description with this digest, and so may continue its runs. */
export function succeeds({ name, path }: DescriptionFile, digest = ''): boolean {
  return (
    releasedDigests[name]?.includes(digest) === true && shippedDescriptions().some((one) => one.path === path)
  );
}
