import {
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
} from '@moult/guest-files/edition-1';
import { defineImage, type ImageDefinitionInput } from '@moult/image-builder';

const base = 'debian-12-amd64-*';

/** Mongodb on Debian 12. */
export const image: ImageDefinitionInput = defineImage({
  name: 'mongodb',
  version: 'v1',
  // Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's.
  base: { name: base, owners: ['136693071363', 'amazon'] },
  parameters: {
    PACKAGES: guestPackages.join(' '),
    UNITS: guestUnits.join(' '),
    MASKED: guestMasked.join(' '),
  },
  // Add the server, pinned by SHA-256, and install it in provision/install.sh. The image's test fails without it.
  sources: [],
  folders: guestFolders,
  files: [
    ...guestFiles({ base }),
    { from: '../files/service.sh', to: '/usr/lib/moult/service.sh' },
    { from: '../files/mongodb-configure', to: '/usr/lib/moult/mongodb-configure', mode: 0o755 },
    { from: '../files/mongodb.service', to: '/etc/systemd/system/mongodb.service' },
  ],
  provision: [{ script: '../provision/install.sh', deadlineSeconds: 600 }],
  tests: [{ script: '../tests/service.sh' }],
  testUserData:
    '#!/bin/sh\n# moult environment=image-test\n# moult cluster=mongodb\n# moult node=mongodb-0\n',
});
