import { isUnder, projectOf } from './tiers.js';

/** A job with this lock runs while no other job does. */
export const exclusive = '*';

/** Resources that test files of several projects share, with the path prefixes of those files. */
export const sharedResources: Readonly<Record<string, readonly string[]>> = {
  // All clouds use the host's routing table. These files either have fixed address blocks, or create a cluster in a
  // random block, which could be one of the fixed ones.
  'address blocks': [
    'packages/local-cloud/',
    'packages/aws/',
    'packages/cli/',
    'e2e/src/account/',
    'e2e/src/campaign/',
    'e2e/src/interrupted.',
    'e2e/src/leftovers/',
    'infra/v2/src/test-create.',
  ],
  // The image builder refuses to build an image that another process is building for the same image store.
  'Consul v3 image': ['images/consul/src/tokens.', 'e2e/src/clients-network/consul.'],
  'etcd images': ['images/etcd/', 'e2e/src/clients-network/etcd.'],
  'PostgreSQL images': ['images/postgres/', 'infra/postgres-'],
  'images of adopted clusters': ['e2e/src/adopted/'],
  // It revokes the images that all other files use.
  [exclusive]: ['infra/v2/src/refusals.'],
};

/** Projects whose files each reserve an address block at run time. The files of any other project run one at a time. */
const parallelProjects: readonly string[] = ['e2e', 'infra/v2'];

/** The locks that a machine test or campaign holds while it runs. */
export function locksOf(file: string): readonly string[] {
  const project = projectOf(file);
  const shared = Object.entries(sharedResources)
    .filter(([, prefixes]) => isUnder(file, prefixes))
    .map(([name]) => name);
  return parallelProjects.includes(project) ? shared : [project, ...shared];
}
