/**
 * How the paths of the core begin: the suites that run after every change. Each shows a whole way that users take, or is short and finds what a
 * change elsewhere breaks.
 */
const core: readonly string[] = [
  'e2e/src/leftovers/',
  // The default upgrade under traffic, with every check.
  'e2e/src/rehearse.',
  'images/etcd/src/cluster.',
  'images/postgres/src/images.',
  // Every command of a release, in the order in which a cluster meets them.
  'infra/v2/src/life.',
  'packages/aws/src/calls/',
  'packages/aws/src/s3/',
  'packages/aws/src/ssh/',
  'packages/aws/src/ssm/',
  'packages/cli/src/terraform/deadlines.',
  'packages/cli/src/terraform/logged-process.',
  // The drivers' conformance with real members.
  'packages/consul-probe/src/driver/',
  'packages/etcd-probe/src/driver/driver.',
  'packages/etcd-probe/src/driver/upgrade.',
  'packages/image-builder/',
  'packages/local-cloud/src/cloud.',
  'packages/member-probe/',
  'packages/postgres-probe/src/driver/',
  'packages/site/',
  'tools/src/bootstrap/',
];

/**
 * Minutes that a suite takes on two processors while another one runs beside it, by how its path begins: upper figures of a kind, so that a new
 * suite needs none of its own. They decide how many suites run, never how long one may take.
 */
const minutes: readonly (readonly [start: string, minutes: number])[] = [
  // A cluster of its own each, upgraded up to three times in 8 minutes. Nothing runs beside it, so it counts twice.
  ['e2e/', 16],
  // A member of PostgreSQL is taken down or converted in each.
  ['images/postgres/', 4],
  ['images/', 2],
  // Eight conversions of one cluster, most of which fail.
  ['infra/postgres-v3/', 8],
  ['infra/', 4],
  ['packages/', 0.5],
  ['tools/', 4],
];

/** Pages whose commands a suite types: to change the page is to change the suite. */
const pages: Readonly<Record<string, readonly string[]>> = {
  'infra/v2/src/readme.int.test.ts': ['README.md'],
  'packages/postgres-probe/src/health/dangers.int.test.ts': ['packages/postgres-probe/README.md'],
};

/** The Markdown files that a suite reads. */
export function pagesOf(file: string): readonly string[] {
  return pages[file] ?? [];
}

/** Whether a suite runs after every change. */
export function isCore(file: string): boolean {
  return core.some((start) => file.startsWith(start));
}

/** The minutes that are set aside for a suite. */
export function minutesOf(file: string): number {
  return minutes.find(([start]) => file.startsWith(start))?.[1] ?? 4;
}
