import {
  baseImage,
  bundle,
  cleanUp,
  fileJob,
  type Job,
  mutations,
  quickJobs,
  sharedImages,
  staticChecks,
  testInputs,
  types,
  unitJob,
} from './jobs.js';
import {
  isUnder,
  machineParts,
  partOf,
  type Parts,
  projectOf,
  releaseParts,
  soakParts,
  type Tier,
  tierOf,
} from './tiers.js';

/** The tests that a command line asks for. */
export interface Request {
  /** The test command. `quick` stands for a plain `npm test`, and `check` for one with options or paths. */
  readonly command: 'quick' | 'unit' | 'check' | 'machines' | 'soak' | 'release';
  /** Names of parts of the machine tests, the soak or the release check. Empty means all, except for `check`, where it means none. */
  readonly parts: readonly string[];
  /** Path prefixes that limit the test files. Empty means no limit. */
  readonly paths: readonly string[];
  /** Folders of the projects that a change affects. Omit to test all projects. */
  readonly affected?: readonly string[];
}

/** The test files that start first: the slowest ones, and the longest chains that share a lock, so that no worker is idle at the end. */
export const startFirst: readonly string[] = [
  'infra/setup/',
  'tools/src/workspace/',
  'e2e/src/account/',
  'e2e/src/interrupted.',
  'packages/local-cloud/',
  'e2e/src/apply.',
  'infra/v2/src/life.',
  'images/',
  'e2e/',
  'infra/',
  'tools/',
];

/** The named test subsets that a command accepts in `--part`. */
export function partsOf(command: Request['command']): Parts {
  if (command === 'unit') return {};
  if (command === 'release') return releaseParts;
  return command === 'soak' ? soakParts : machineParts;
}

/**
 * How many jobs of a queue run at once. A cluster under test needs a whole core, or its members miss their deadlines. Jobs without
 * machines often wait, so one more keeps the cores busy. More than four would exceed the usual limit of 128 inotify instances, which is
 * enough for about twenty local cloud instances.
 */
export function lanesFor(jobs: readonly Job[], cores: number): number {
  const startsMachines = jobs.some(({ after }) => after?.includes(cleanUp.name));
  return Math.min(startsMachines ? cores : cores + 1, 4);
}

/** The queues that a request runs, one after the other. They depend only on the request and the file names. */
export function planQueues(request: Request, files: readonly string[]): readonly (readonly Job[])[] {
  const { command, parts } = request;
  if (command === 'quick') return [quickJobs];
  if (command === 'release') return planRelease(request, files);
  const unit = unitJobs(request, files);
  if (command === 'unit') return [unit];
  if (command === 'check') {
    const integration = fileJobs('integration', request, files);
    const rehearsal = fileJobs('rehearsal', request, files);
    const machines = parts.length === 0 ? [] : fileJobs('machines', request, files);
    const inputs = unit.length === 0 ? [] : [testInputs];
    // The base image's build uses only one core, so it runs beside the checks. The rehearsal builds its own images, as a first run does.
    const base = rehearsal.length === 0 ? [] : [baseImage];
    return [
      [types, bundle, ...base, ...unit, ...staticChecks, ...inputs, ...integration],
      [...rehearsal, ...withSetup(machines)],
    ];
  }
  const tests = fileJobs(command, request, files);
  const mutates =
    command === 'soak' && (parts.includes('mutations') || parts.length + request.paths.length === 0);
  return [tests.length === 0 ? [] : [types, bundle, ...withSetup(tests)], mutates ? [mutations] : []];
}

/** The queues of `test:release`, whose files come from several tiers. */
function planRelease(
  { parts, paths, affected }: Request,
  files: readonly string[],
): readonly (readonly Job[])[] {
  const jobs = files.flatMap((file) => {
    const [tier = 'unit', part] = [tierOf(file), partOf(file, releaseParts)];
    if (tier === 'unit' || part === undefined || !isSelected(file, paths, affected)) return [];
    return parts.length === 0 || parts.includes(part) ? [fileJob(file, tier)] : [];
  });
  return jobs.length === 0 ? [] : [[types, bundle, baseImage], withSetup(jobs)];
}

function withSetup(jobs: readonly Job[]): readonly Job[] {
  const needed = [cleanUp, sharedImages].filter(({ name }) =>
    jobs.some(({ after }) => after?.includes(name)),
  );
  return [...needed, ...jobs];
}

function unitJobs({ affected, paths }: Request, files: readonly string[]): readonly Job[] {
  // The unit tests of `tools` read the sources of all projects, which Nx's graph does not show.
  const projects = affected === undefined ? undefined : [...affected, 'tools'];
  const unit = files.filter((file) => tierOf(file) === 'unit');
  const selected = unit.filter((file) => isSelected(file, paths, projects));
  if (selected.length === 0) return [];
  return [
    unitJob(paths.length > 0 ? selected : [...new Set(selected.map((file) => `${projectOf(file)}/src/`))]),
  ];
}

function fileJobs(tier: Exclude<Tier, 'unit'>, request: Request, files: readonly string[]): readonly Job[] {
  const { command, parts, paths, affected } = request;
  const hasParts = parts.length > 0 && (tier === 'machines' || tier === 'soak');
  return files
    .filter((file) => tierOf(file) === tier && isSelected(file, paths, affected))
    .filter((file) => !hasParts || parts.includes(partOf(file, partsOf(command)) ?? ''))
    .toSorted((one, other) => rankOf(one) - rankOf(other))
    .map((file) => fileJob(file, tier));
}

function isSelected(file: string, paths: readonly string[], projects?: readonly string[]): boolean {
  return (paths.length === 0 || isUnder(file, paths)) && (projects?.includes(projectOf(file)) ?? true);
}

function rankOf(file: string): number {
  const rank = startFirst.findIndex((prefix) => file.startsWith(prefix));
  return rank === -1 ? startFirst.length : rank;
}
