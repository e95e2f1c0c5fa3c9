/** One step of the verdict: a command, and where its tests leave their counts. */
export interface Stage {
  readonly name: string;
  readonly command: readonly [program: string, ...args: string[]];
  /** Which files hold the counts of its tests, as a glob; without it the command itself counts as one check. */
  readonly results?: string;
  /**
   * Longest the stage may take, in seconds; past it something hangs, and the verdict must still come. It says nothing of speed: on
   * two processors beside other work a check of 20 s has taken 300 s.
   */
  readonly deadlineSeconds: number;
}

/** For checks and unit tests (s). The longest of them take six minutes on two quiet processors. */
const checksDeadline = 3_600;

/**
 * For integration tests (s). All of them take an hour a stage on two quiet processors, and each has a limit of its own in
 * `vitest.shared.mts`: only a process that hangs beside its tests gets here.
 */
const machinesDeadline = 10_800;

/** Half of the integration tests, by time: few, and each of them long. */
const infra = 'infra-*';

const nxForAll = (...targets: string[]): Stage['command'] => ['nx', 'run-many', '-t', ...targets];

/** The same where all is built already: without a daemon Nx would write every `dist` anew, under the feet of what runs beside. */
const nxOnBuilt = (target: string): Stage['command'] => [...nxForAll(target), '--excludeTaskDependencies'];

/**
 * What runs side by side, one row after the other: the cheap checks speak first. A row is as long as its longest stage
 * as long as there are cores enough, so that one stage of one process stands beside others.
 */
export const rows: readonly (readonly Stage[])[] = [
  [
    { name: 'project references in sync', command: ['nx', 'sync:check'], deadlineSeconds: checksDeadline },
    { name: 'tidy', command: ['tsx', 'tools/src/tidy/main.ts'], deadlineSeconds: checksDeadline },
  ],
  [
    {
      name: 'formatting',
      command: ['prettier', '--check', '--log-level=warn', '.'],
      deadlineSeconds: checksDeadline,
    },
    { name: 'nothing unused', command: ['knip'], deadlineSeconds: checksDeadline },
    {
      // Several suites want them, and no two builds of one image may be under way. It waits for Debian half of its time.
      name: 'images that suites share',
      command: ['tsx', '--conditions=@moult/source', 'tools/src/bake/main.ts'],
      deadlineSeconds: checksDeadline,
    },
    // One linter and one compiler for all projects: a process for each would read the same types again and again.
    {
      name: 'lint',
      command: ['node', '--max-old-space-size=6144', 'node_modules/eslint/bin/eslint.js', '.'],
      deadlineSeconds: checksDeadline,
    },
    { name: 'types', command: ['tsc', '--build'], deadlineSeconds: checksDeadline },
  ],
  [
    {
      // The build target of an image bakes it on a cloud: that is an integration test's work. That of `docs` takes a minute
      // for the site; tidy has looked at its links.
      name: 'targets of types and packages',
      command: [...nxForAll('build', 'typecheck'), '--exclude=tag:bakes,docs'],
      deadlineSeconds: checksDeadline,
    },
  ],
  [
    {
      name: 'unit tests',
      command: nxForAll('test'),
      results: '**/test-output/unit.json',
      deadlineSeconds: checksDeadline,
    },
    // All in one process, as with the linter.
    {
      name: 'published packages are sound',
      command: ['tsx', 'tools/src/packed/main.ts'],
      deadlineSeconds: checksDeadline,
    },
  ],
  // They mostly wait for machines: three or four at a time keep two cores busy. No two of them use a block of the other.
  [
    {
      name: 'integration tests, infrastructure',
      command: [...nxOnBuilt('int'), `--projects=${infra}`, '--parallel=2', '--nxBail=false'],
      results: 'infra/*/test-output/int.json',
      deadlineSeconds: machinesDeadline,
    },
    {
      name: 'integration tests, packages, images and tools',
      command: [...nxOnBuilt('int'), `--exclude=e2e,${infra}`, '--parallel=2', '--nxBail=false'],
      results: '{packages/*,images/*,site,tools}/test-output/int.json',
      deadlineSeconds: machinesDeadline,
    },
  ],
  [
    {
      // The rehearsal judges how long writes stood still, and the others have a cluster under traffic each: nothing runs beside them.
      name: 'rehearsals',
      command: ['nx', 'run', 'e2e:int', '--excludeTaskDependencies'],
      results: 'e2e/test-output/int.json',
      deadlineSeconds: machinesDeadline,
    },
  ],
];
