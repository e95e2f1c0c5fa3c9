import type { ImageDefinitionInput } from '@moult/image-builder';
import { ownMongodb } from '../../../mongodb/image/own-mongodb.js';

/** Debian without MongoDB. It has the archive that user data installs, because instances in tests reach no download site. */
export const image: ImageDefinitionInput = { ...ownMongodb('v1', '8.0.23'), name: 'own-mongodb-xfs' };
