import { basename } from 'node:path';
import type { Image } from '@aws-sdk/client-ec2';
import { uploadLimitBytes } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import { checkDefinition, type LoadedDefinition } from './load.js';
import { readLimited } from './read-limited.js';

/** An image that is one install script on top of a base image. */
export interface ScriptImage {
  readonly base: Pick<Image, 'Architecture' | 'Name' | 'OwnerId'>;
  /** The path of the script on this machine. */
  readonly script: string;
  readonly name: string;
  /** The base image's login user. Default: guessed from the image's name. */
  readonly user?: string | undefined;
  /** Default: the size of the base image's root volume. */
  readonly rootGiB?: number | undefined;
}

/** Default users by image name, from https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/managing-users.html. Debian's is `admin`. */
const loginUsers: readonly (readonly [name: RegExp, user: string])[] = [
  [/ubuntu/i, 'ubuntu'],
  [/rocky/i, 'rocky'],
  [/fedora/i, 'fedora'],
  [/^(al20\d\d|amzn2?)-|rhel|suse|almalinux|centos.stream/i, 'ec2-user'],
];

/** The install script's time limit. It is long, because the script may compile software or run a configuration management tool. */
const deadlineSeconds = 3_600;

/** The definition's only test script. The builder already checks that the image boots, prints its host keys and accepts an SSH login. */
const systemdTest = {
  path: 'tests/systemd.sh',
  text: '[ -d /run/systemd/system ] || { echo "the image does not boot with systemd"; exit 1; }\n',
};

/**
 * Creates the definition of an image that has no `image.ts`. Its digest depends on the script's name and content, not on its folder.
 * @throws {BuildRefused} if the script is unreadable or empty, or a setting is invalid.
 */
export async function createScriptDefinition(image: ScriptImage): Promise<LoadedDefinition> {
  const { base, name, user, rootGiB } = image;
  const baseName = base.Name ?? '';
  const script = basename(image.script);
  const definition = {
    name,
    // Ready-made releases select images by name and version. None uses the version `script`, so none can select this image.
    version: 'script',
    base: { name: baseName, owners: [base.OwnerId] },
    instanceType: base.Architecture === 'arm64' ? 't4g.small' : 't3.small',
    user: user ?? loginUsers.find(([pattern]) => pattern.test(baseName))?.[1] ?? 'admin',
    rootGiB,
    provision: [{ script, deadlineSeconds }],
    tests: [{ script: systemdTest.path }],
  };
  const contents = new Map([
    [script, await readScript(image.script)],
    [systemdTest.path, Buffer.from(systemdTest.text)],
  ]);
  const loaded = await checkDefinition(definition, { file: 'Invalid option', folder: '.', contents });
  if (loaded.contents.get(script)?.every((byte) => byte <= 0x20) === true)
    throw new BuildRefused('definition', `--script: ${image.script} is empty.`);
  return { ...loaded, origin: '--script' };
}

function readScript(path: string): Promise<Buffer> {
  return readLimited(path, uploadLimitBytes).catch((cause: unknown) => {
    const message = `--script: ${path} cannot be read: ${errorMessage(cause)}.`;
    throw new BuildRefused('definition', message, { cause });
  });
}
