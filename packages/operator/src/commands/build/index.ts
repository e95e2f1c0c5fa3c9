import type { BuildOptions } from '../api.js';
import type { Command } from '../command.js';

/** The command `build`. */
export const buildCommand: Command<BuildOptions> = {
  name: 'build',
  group: 'Change',
  summary: 'build and boot-test the image, and pin it',
  clusters: ['provisioned', 'adopted'],
  // The command line's `build` covers several clusters, and images from a script.
  spellings: [],
  options: [
    { flags: '--refresh', says: 'rebuild an unchanged definition for security updates' },
    {
      flags: '--locked',
      says: 'only copy pinned images; fail if an image is not pinned',
      conflicts: ['refresh'],
    },
    { flags: '--subnet <id>', says: 'subnet for the build instances; default: a subnet of the default VPC' },
    {
      flags: '--admit <cidr>',
      says: 'address block with SSH access to the build instances; default: this machine',
    },
  ],
  admission: 'read',
  load: () => import('./run.js'),
};
