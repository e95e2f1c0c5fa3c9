import { join, resolve } from 'node:path';

/** Folder of this checkout. */
export const root: string = resolve(import.meta.dirname, '../../..');

/** The command that bakes images. */
export const imageBuilder = 'packages/image-builder/dist/main.js';

/** Folder that keeps baked images between runs of tests and rehearsals of this checkout. */
export const imageStore: string = join(root, '.moult/images');

/** The same for images of Debian's AMIs: a release takes the newest image of its name, whatever it was baked from. */
export const amiImageStore: string = join(root, '.moult/images-of-debian-amis');
