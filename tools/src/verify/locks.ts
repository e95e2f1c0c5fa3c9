import { declaredGroups } from './declared.js';
import { isUnder, projectOf } from './tiers.js';

/** A job with this lock runs while no other job does. */
export const exclusive = '*';

/** These files create a cluster in a random free address block, which could be the fixed block of a test that starts later. */
const randomBlock = ['e2e/src/account/', 'e2e/src/interrupted.'];

const declared = declaredGroups('locks');

/** Resources that test files of several projects share, with the path prefixes of those files. */
export const sharedResources: Readonly<Record<string, readonly string[]>> = {
  // Tests with fixed CIDR blocks conflict, because all local clouds use the host's routing table.
  'fixed blocks of local-cloud': ['packages/local-cloud/', ...randomBlock],
  'fixed blocks of other projects': [
    'packages/aws/',
    'packages/operator/',
    'packages/rehearsal/',
    ...randomBlock,
  ],
  // These files build or retag the images in the shared image store. The builder refuses a second build of one image.
  ...declared,
  'images of adopted clusters': ['e2e/src/adopted/'],
  'released commits': ['e2e/src/released/'],
  [exclusive]: [
    ...(declared[exclusive] ?? []),
    // This test revokes the images that all other test files use.
    'infra/v2/src/refusals.',
    // These tests rehearse in random CIDR blocks, and some run Cassandra or MongoDB, which miss their deadlines on a saturated host.
    'e2e/src/own-cluster/',
    'e2e/src/described/',
    'e2e/src/tutorial/',
    'e2e/src/versions/',
    // An emulated guest misses its own time limits without a free core.
    'e2e/src/vm/',
    'e2e/src/hosts/',
    // These tests measure durations.
    'infra/v2/src/commands.',
    'e2e/src/campaign/',
    // These tests use fixed CIDR blocks, while most campaigns of releases use random ones.
    'packages/local-cloud/src/cli/killed-up.',
    'packages/local-cloud/src/machines/cleanup.campaign.',
    'packages/local-cloud/src/many-clouds.',
    'packages/local-cloud/src/terraform-instances.',
  ],
};

/** Projects whose files choose their address blocks at run time. The files of any other project run one at a time. */
const parallelProjects: readonly string[] = ['e2e', 'infra/v2'];

/** The locks that a machine test or campaign holds while it runs. */
export function locksOf(file: string): readonly string[] {
  const project = projectOf(file);
  const shared = Object.entries(sharedResources)
    .filter(([, prefixes]) => isUnder(file, prefixes))
    .map(([name]) => name);
  return parallelProjects.includes(project) ? shared : [project, ...shared];
}
