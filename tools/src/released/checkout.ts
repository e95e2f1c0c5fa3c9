import { existsSync } from 'node:fs';
import { mkdir, readFile, readlink, rename, rm, symlink } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';

/** A checkout of a released commit with its dependencies. Its programs run from their sources. */
export interface Checkout {
  readonly folder: string;
  /** The Node.js arguments that start one of its programs, given a folder such as `infra/v1`. */
  readonly program: (of: string) => readonly string[];
}

const rangesSchema = z.record(z.string(), z.string()).optional();
const lockSchema = z.object({
  packages: z.record(
    z.string(),
    z.object({
      version: z.string().optional(),
      resolved: z.string().optional(),
      link: z.boolean().optional(),
      dependencies: rangesSchema,
      optionalDependencies: rangesSchema,
      peerDependencies: rangesSchema,
    }),
  ),
});
type Locked = z.infer<typeof lockSchema>['packages'];

/** Timeout of `npm ci` (ms), which may download everything over a slow network. */
const installMs = 600_000;

/**
 * Extracts a released commit of the repository at `root` into `.moult`, where it is cached. Dependencies are linked from this checkout if
 * their versions match, and otherwise installed from the commit's lock file.
 * @throws an Error with the next step if the clone does not contain the commit.
 */
export async function checkOut(root: string, commit: string): Promise<Checkout> {
  const folder = join(root, '.moult/released', commit);
  if (!existsSync(folder)) await extractCommit(root, commit, folder);
  // This file exists only if npm installed the dependencies, not if they are linked.
  if (!existsSync(join(folder, 'node_modules/.package-lock.json'))) {
    const [released, today] = await Promise.all([lockOf(folder), lockOf(root)]);
    if (isCovered(released, today)) await linkPackages(released, root, folder);
    else {
      // Extract the commit again, to remove any links that were created while this checkout had the same dependency versions.
      await rm(folder, { recursive: true });
      await extractCommit(root, commit, folder);
      await install(folder);
    }
  }
  const program = (of: string): readonly string[] => [
    ...['--conditions=@moult/source', '--import', 'tsx', join(folder, of, 'src/main.ts')],
  ];
  return { folder, program };
}

/** Writes the files of a commit into a new folder. Rejects with the next step if the clone does not contain the commit. */
export async function extractCommit(root: string, commit: string, folder: string): Promise<void> {
  const found = await execa('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root, reject: false });
  if (found.exitCode !== 0) {
    throw new Error(
      `This clone does not have the released commit ${commit}. Run git fetch --unshallow origin, then run the test again.`,
    );
  }
  // Extract under a temporary name, so that a killed run leaves no partial checkout.
  const partial = `${folder}.${String(process.pid)}`;
  await mkdir(partial, { recursive: true });
  const archive = join(partial, 'sources.tar');
  await execa('git', ['archive', '--output', archive, commit], { cwd: root });
  await execa('tar', ['-xf', archive, '-C', partial]);
  await rm(archive);
  await rename(partial, folder);
}

async function lockOf(folder: string): Promise<Locked> {
  const text = await readFile(join(folder, 'package-lock.json'), 'utf8');
  return lockSchema.parse(JSON.parse(text)).packages;
}

/** The npm workspaces whose dependencies no released program loads. The empty path is the root, which has only development tools. */
const developmentWorkspaces = ['', 'e2e', 'packages/rehearsal', 'packages/site', 'tools'];

/** Whether the current lock file has every run-time dependency of the released programs, at the same path and version. Pure. */
export function isCovered(released: Locked, today: Locked): boolean {
  return runtimePackages(released).every((path) => today[path]?.version === released[path]?.version);
}

/** Paths of the third-party packages that the workspaces depend on, directly or indirectly. */
function runtimePackages(locked: Locked): readonly string[] {
  const isWorkspace = (path: string): boolean => !path.includes('node_modules/');
  const reached = new Set(
    Object.keys(locked).filter((path) => isWorkspace(path) && !developmentWorkspaces.includes(path)),
  );
  // This loop finds indirect dependencies too, because iteration over a Set also visits the entries that are added meanwhile.
  for (const path of reached) {
    const { dependencies, optionalDependencies, peerDependencies } = locked[path] ?? {};
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })) {
      const resolved = resolvePackage(locked, path, name);
      if (resolved !== undefined) reached.add(resolved);
    }
  }
  return [...reached].filter((path) => !isWorkspace(path) && locked[path]?.link !== true);
}

/** Node.js's resolution: the nearest `node_modules` at or above `from` that has the package. */
function resolvePackage(locked: Locked, from: string, name: string): string | undefined {
  const path = posix.join(from, 'node_modules', name);
  if (path in locked) return path;
  return from === '.' ? undefined : resolvePackage(locked, posix.dirname(from), name);
}

/** Links workspace packages to the released commit's sources, and all other packages to this checkout's. */
async function linkPackages(released: Locked, root: string, folder: string): Promise<void> {
  for (const [path, { link, resolved = '' }] of Object.entries(released)) {
    const isInAnother = path.indexOf('node_modules/') !== path.lastIndexOf('node_modules/');
    const target = link === true ? join(folder, resolved) : join(root, path);
    // Skip packages that are not installed, such as those for other platforms, which the lock file lists anyway.
    if (!path.includes('node_modules/') || isInAnother || !existsSync(target)) continue;
    const place = join(folder, path);
    // Another test may be running programs from this checkout, so a correct link stays in place.
    if ((await readlink(place).catch(() => undefined)) === target) continue;
    await mkdir(dirname(place), { recursive: true });
    await rm(place, { force: true });
    await symlink(target, place);
  }
}

async function install(folder: string): Promise<void> {
  const ci = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  const options = { cwd: folder, timeout: installMs };
  const offline = await execa('npm', [...ci, '--offline'], { ...options, reject: false });
  if (offline.exitCode !== 0) await execa('npm', [...ci, '--prefer-offline'], options);
}
