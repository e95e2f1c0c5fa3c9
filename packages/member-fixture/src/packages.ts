import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { access, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** A Debian package for a fixture image, pinned by its SHA-256. */
export interface PinnedPackage {
  /** The Debian suite that has the package, such as `bookworm`. */
  readonly suite: string;
  readonly name: string;
  readonly version: string;
  readonly sha256: string;
}

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Returns the paths of the packages, and downloads those that are not cached. Rejects on a checksum mismatch. */
export async function fetchPackages(
  packages: readonly PinnedPackage[],
  cache: string,
): Promise<readonly string[]> {
  await mkdir(cache, { recursive: true });
  const missing: PinnedPackage[] = [];
  for (const one of packages) if (!(await isGood(one, cache))) missing.push(one);
  const downloads = [...new Set(missing.map((one) => one.suite))].map((suite) => {
    const ofSuite = missing.filter((one) => one.suite === suite);
    return download(suite, ofSuite, cache);
  });
  await Promise.all(downloads);
  return packages.map((one) => cached(one, cache));
}

/** The files inside a package, as a tar archive. */
export async function extractPackageTar(path: string): Promise<Buffer> {
  const { stdout } = await run('dpkg-deb', ['--fsys-tarfile', path], {
    encoding: 'buffer',
    maxBuffer: 512 * 1024 * 1024,
    timeout: 60_000,
  });
  return stdout;
}

function cached({ name, version }: PinnedPackage, cache: string): string {
  return join(cache, `${name}_${version}_amd64.deb`);
}

async function isGood(one: PinnedPackage, cache: string): Promise<boolean> {
  const bytes = await readFile(cached(one, cache)).catch(() => null);
  return bytes !== null && createHash('sha256').update(bytes).digest('hex') === one.sha256;
}

/** Downloads packages with a temporary apt state, so that the host's sources and lists are neither read nor changed. */
async function download(suite: string, missing: readonly PinnedPackage[], cache: string): Promise<void> {
  const state = await mkdtemp(join(tmpdir(), 'member-fixture-apt-'));
  try {
    const trust = await access(keyring).then(
      () => `signed-by=${keyring}`,
      // Debian's keyring is optional, because the pinned SHA-256 verifies each package anyway.
      () => 'trusted=yes',
    );
    await mkdir(join(state, 'lists/partial'), { recursive: true });
    await mkdir(join(state, 'cache/archives/partial'), { recursive: true });
    const line = `deb [arch=amd64 ${trust}] ${await mirror()} ${suite} main\n`;
    await writeFile(join(state, 'sources.list'), line);
    const apt = (...args: readonly string[]): Promise<unknown> =>
      run('apt-get', [...aptOptions(state), ...args], { cwd: state, timeout: 240_000 });
    await apt('update');
    await apt('download', ...missing.map(({ name, version }) => `${name}=${version}`));
    for (const one of missing) await keep(state, one, cache);
  } finally {
    await rm(state, { recursive: true, force: true });
  }
}

/** The Debian mirror: `MOULT_DEBIAN_MIRROR`, or else the one that the host's apt uses. */
async function mirror(): Promise<string> {
  const named = process.env['MOULT_DEBIAN_MIRROR'];
  if (named !== undefined && named !== '') return named;
  const format = ['--format', '$(REPO_URI) $(ORIGIN)', 'Created-By: Packages'];
  const { stdout } = await run('apt-get', ['indextargets', ...format], {});
  const found = /^(\S+) Debian$/m.exec(stdout.replaceAll(/^.*security.*$/gm, ''))?.[1];
  if (found === undefined)
    throw new Error('apt knows no Debian archive here; name one in MOULT_DEBIAN_MIRROR');
  return found;
}

function aptOptions(state: string): readonly string[] {
  const options = {
    'Dir::State::Lists': join(state, 'lists'),
    'Dir::Etc::sourcelist': join(state, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::Cache': join(state, 'cache'),
    'APT::Architecture': 'amd64',
    'APT::Sandbox::User': 'root',
  };
  return Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
}

async function keep(state: string, one: PinnedPackage, cache: string): Promise<void> {
  // Match the file by prefix, because architecture-independent packages end in `_all.deb`.
  const begins = `${one.name}_${one.version.replace(':', '%3a')}_`;
  const file = (await readdir(state)).find((name) => name.startsWith(begins)) ?? `${begins}amd64.deb`;
  const bytes = await readFile(join(state, file));
  const sha256 = createHash('sha256').update(bytes).digest('hex');
  if (sha256 !== one.sha256) throw new Error(`${file}: SHA-256 ${sha256}, pinned is ${one.sha256}`);
  // Write under a temporary name, because two runs may fill the cache at the same time.
  const partial = `${cached(one, cache)}.${String(process.pid)}`;
  await writeFile(partial, bytes);
  await rename(partial, cached(one, cache));
}
