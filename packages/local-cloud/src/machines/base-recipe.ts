import { createHash } from 'node:crypto';
import { amiFiles, amiFinishScript, amiPackages } from '../guest/ami-files.js';
import { finishScript, guestFiles, type GuestFile } from '../guest/guest-files.js';

/** The packages that a base image needs to boot and be provisioned, in addition to Debian's essential ones. */
const basePackages: readonly string[] = [
  'systemd',
  'systemd-sysv',
  'dbus',
  'udev',
  'openssh-server',
  'sudo',
  'iproute2',
  'iputils-ping',
  'procps',
  'netbase',
  'curl',
  'jq',
  'ca-certificates',
  'e2fsprogs',
  'gnupg',
  'unzip',
];

/** The supported Debian suites. There are several, so that an upgrade can change the operating system. */
const suites = ['trixie', 'bookworm', 'bullseye'] as const;

/** A supported Debian suite. */
export type Suite = (typeof suites)[number];

/** The base image variant: `plain` has only what booting and provisioning need, and `ami` adds the services and users of Debian's AMIs. */
export type BaseKind = 'plain' | 'ami';

/** Identifies a base image by its Debian suite and kind. */
export interface Base {
  readonly suite: Suite;
  readonly kind: BaseKind;
}

/** Every base image that can be built. */
export const everyBase: readonly Base[] = suites.flatMap((suite) => [
  { suite, kind: 'plain' },
  { suite, kind: 'ami' },
]);

/** The contents of a base image, in addition to Debian's essential packages. */
interface Recipe {
  readonly packages: readonly string[];
  readonly files: readonly GuestFile[];
  /** The setup script that runs last in the root file system. */
  readonly finish: string;
}

/** Returns the packages, files and setup script of a base image. */
export function recipeOf({ kind }: Base): Recipe {
  return kind === 'plain'
    ? { packages: basePackages, files: guestFiles(), finish: finishScript }
    : { packages: [...basePackages, ...amiPackages], files: amiFiles(), finish: amiFinishScript };
}

/** The Debian version number of each suite. */
export const suiteNumber: Readonly<Record<Suite, number>> = { trixie: 13, bookworm: 12, bullseye: 11 };

/** Returns the registry images of a Debian suite, in order of preference. */
export function registryImages(suite: Suite): readonly string[] {
  const number = suiteNumber[suite];
  return [`debian:${suite}-slim`, `debian:${number}-slim`, `debian:${number}`];
}

/** Increment this when the build procedure changes without a change of its inputs. */
const recipeVersion = 2;

/** Hashes a base image's inputs, so that an unchanged recipe reuses the image of an earlier cloud. */
function baseDigest(base: Base): string {
  const { packages, files, finish } = recipeOf(base);
  const inputs = JSON.stringify([recipeVersion, base.suite, packages, files, finish]);
  return createHash('sha256').update(inputs).digest('hex').slice(0, 16);
}

/** Returns the Docker tag of a base image, which outlives the cloud that built it. */
export function baseTag(base: Base): string {
  return `local-cloud-base:${baseDigest(base)}`;
}

/**
 * Returns the Docker tag of an unfinished base image. It includes the cloud and the variant, so that concurrent builds do not collide and
 * cleanup can find it.
 */
export function unfinishedTag(cloudId: string, { suite, kind }: Base): string {
  const [of, like] = [suite === 'bookworm' ? '' : `.${suite}`, kind === 'plain' ? '' : `.${kind}`];
  return `local-cloud-unfinished:${cloudId}${of}${like}`;
}
