import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
} from '@moult/guest-files/edition-1';
import type { ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';
import { mongodbSource } from './sources.js';

/** The folder with the recipe's scripts. */
export const folder: string = recipeFolder(import.meta.dirname);

/** The image of a MongoDB version without a team's settings. `base` is the name pattern of its Debian image. */
export function mongodbImage(version: string, base: string): ImageDefinitionInput {
  return {
    name: 'mongodb',
    version,
    // Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's.
    base: { name: base, owners: ['136693071363', 'amazon'] },
    installsUpdates: true,
    parameters: {
      // The fence's hook uses PyMongo.
      PACKAGES: [...guestPackages, 'python3-pymongo'].join(' '),
      UNITS: guestUnits.join(' '),
      MASKED: guestMasked.join(' '),
    },
    sources: [mongodbSource(version)],
    folders: { ...guestFolders, service: folder },
    files: [
      ...guestFiles({ base }),
      ...denyRoleFiles('mongodb'),
      { from: 'service/files/service.sh', to: '/usr/lib/moult/service.sh' },
      { from: 'service/files/mongodb-configure', to: '/usr/lib/moult/mongodb-configure', mode: 0o755 },
      { from: 'service/files/mongodb-founded', to: '/usr/lib/moult/mongodb-founded', mode: 0o755 },
      { from: 'service/files/mongodb.service', to: '/etc/systemd/system/mongodb.service' },
    ],
    provision: [{ script: 'service/install.sh' }],
    tests: [{ script: 'service/test-node.sh' }],
    testUserData:
      '#!/bin/sh\n# moult environment=image-test\n# moult cluster=mongodb\n# moult node=mongodb-0\n',
  };
}
