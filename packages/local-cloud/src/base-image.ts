import { createHash } from 'node:crypto';
import type { Context } from './context.js';
import type { BaseKind, Suite } from './machines/base-recipe.js';
import type { Image } from './model/image.js';
import type { Settings } from './options.js';

/** The base image's name, for `DescribeImages` with `Owners: ['amazon']`. */
const baseImageName = 'debian-12-amd64-local-cloud';

/** The base image's id: the same in every cloud, so that a configuration may name it. */
export const baseImageId: string = idFor(baseImageName);

/** The name of the Debian 11 base image, the starting point for upgrades that change the operating system. */
const olderBaseImageName = 'debian-11-amd64-local-cloud';

/** The id of the older base image. */
export const olderBaseImageId: string = idFor(olderBaseImageName);

/** The name of the Debian 13 base image, for services that need a newer operating system. */
const newerBaseImageName = 'debian-13-amd64-local-cloud';

/** The id of the newer base image. */
export const newerBaseImageId: string = idFor(newerBaseImageName);

/** An image by its id, and the name by which `DescribeImages` finds it. */
export interface NamedImage {
  readonly id: string;
  readonly name: string;
}

/**
 * Base images with the services and users of Debian's AMIs. They are offered in addition to the plain ones with `baseImages:
 * 'debian-amis'`, and are owned by Debian's account as on EC2.
 */
export const debianAmis: Readonly<Record<'debian11' | 'debian12', NamedImage>> = {
  debian11: named('debian-11-amd64-ami-local-cloud'),
  debian12: named('debian-12-amd64-ami-local-cloud'),
};

interface Base extends NamedImage {
  readonly suite: Suite;
  readonly kind: BaseKind;
}

const bases: readonly Base[] = [
  { id: baseImageId, name: baseImageName, suite: 'bookworm', kind: 'plain' },
  { id: olderBaseImageId, name: olderBaseImageName, suite: 'bullseye', kind: 'plain' },
  { id: newerBaseImageId, name: newerBaseImageName, suite: 'trixie', kind: 'plain' },
  { ...debianAmis.debian12, suite: 'bookworm', kind: 'ami' },
  { ...debianAmis.debian11, suite: 'bullseye', kind: 'ami' },
];

const words: Readonly<Record<Suite, string>> = {
  trixie: 'Debian 13 (trixie)',
  bookworm: 'Debian 12 (bookworm)',
  bullseye: 'Debian 11 (bullseye)',
};

/**
 * If both the plain base images and those that imitate Debian's AMIs are offered, the plain ones are backdated by this much (ms), so that a
 * search for the newest image finds the others.
 */
const olderByMs = 24 * 60 * 60 * 1000;

type Offered = Settings['baseImages'];

/** Returns the id of a cloud's default base image. */
export function firstBaseImageId(offered: Offered): string {
  return offered === 'plain' ? baseImageId : debianAmis.debian12.id;
}

/**
 * Options for registering the base images. `first` selects whether the default image is built now, or when an instance is first launched
 * from it.
 */
interface Provision {
  readonly offered?: Offered;
  readonly first?: 'now' | 'at-launch';
  readonly tell?: ((phase: string) => void) | undefined;
}

/**
 * Registers the Debian base images. The default one is built now (or taken from the cache) unless `first` is `at-launch`. The others are
 * built when first launched, because most clouds never use them.
 */
export async function provideBaseImages(
  context: Context,
  { offered = 'plain', first = 'now', tell }: Provision = {},
): Promise<void> {
  const now = context.clock.now();
  const newest = offered === 'plain' ? 'plain' : 'ami';
  for (const base of bases) {
    if (base.kind === 'ami' && offered === 'plain') continue;
    const createdAt = base.kind === newest ? now : now - olderByMs;
    const description =
      first === 'now' && base.id === firstBaseImageId(offered)
        ? (await provide(context, base, tell)).description
        : `${words[base.suite]} with ${contents[base.kind]}, made at its first launch`;
    putBase(context, base, { description, createdAt });
  }
}

const contents: Readonly<Record<BaseKind, string>> = {
  plain: 'systemd and sshd',
  ami: "the services of Debian's AMIs",
};

function provide(
  context: Context,
  { id, suite, kind }: Base,
  tell: ((phase: string) => void) | undefined,
): Promise<{ readonly description: string }> {
  return context.host.images.provideBase(id, suite, { kind, tell, signal: context.work.signal });
}

/** Builds a base image's file system if it has only been registered so far. Does nothing for other images. */
export async function ensureBase(
  context: Context,
  hostImageId: string,
  tell?: (phase: string) => void,
): Promise<void> {
  const base = bases.find(({ id }) => id === hostImageId);
  if (base !== undefined) await provide(context, base, tell);
}

/** Records a base image as immediately visible, because it predates the cloud and so is not subject to stale reads. */
function putBase(
  context: Context,
  { id, name, kind }: Base,
  { description, createdAt }: Pick<Image, 'description' | 'createdAt'>,
): void {
  context.store.images.restore(id, {
    id,
    name,
    description,
    state: 'available',
    owner: kind === 'plain' ? 'amazon' : 'debian',
    hostImageId: id,
    architecture: 'x86_64',
    rootDeviceName: '/dev/xvda',
    devices: [
      {
        device: '/dev/xvda',
        snapshotId: '',
        sizeGiB: 8,
        type: 'gp3',
        encrypted: false,
        deleteOnTermination: true,
      },
    ],
    imdsSupport: 'v2.0',
    enaSupport: true,
    sriovNetSupport: 'simple',
    bootMode: 'legacy-bios',
    createdAt,
  });
}

function named(name: string): NamedImage {
  return { id: idFor(name), name };
}

function idFor(name: string): string {
  return `ami-0${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
}

/** Returns the Debian suite of a base image, or undefined for any other image. */
export function suiteOfBase(hostImageId: string): Suite | undefined {
  return bases.find(({ id }) => id === hostImageId)?.suite;
}
