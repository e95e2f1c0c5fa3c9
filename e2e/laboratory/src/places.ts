import { join, resolve } from 'node:path';

/** Folder of this checkout. */
export const root: string = resolve(import.meta.dirname, '../../..');

/** The image builder's command. */
export const imageBuilder = 'packages/image-builder/dist/main.js';

/** The folder that keeps built images between this checkout's tests and rehearsals. */
export const imageStore: string = join(root, '.moult/images');

/**
 * A separate store for images that are built on Debian's AMIs. A release selects the newest image with its name regardless of the base
 * image, so they would otherwise displace the usual test images.
 */
export const amiImageStore: string = join(root, '.moult/images-of-debian-amis');
