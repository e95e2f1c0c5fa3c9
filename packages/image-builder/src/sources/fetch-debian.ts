import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { childEnvironment } from '../child-environment.js';
import type { SourceVariant } from '../definition/source.js';
import { findDebianMirror } from './debian-mirror.js';
import { fetchFromPool } from './debian-pool.js';
import { fetchSnapshot } from './debian-snapshot.js';
import type { FetchContext } from './obtain.js';
import { partName } from './part.js';
import { Unreachable } from './unreachable.js';

const run = promisify(execFile);
const aptMs = 180_000;

/**
 * Downloads a pinned Debian package. A host with apt uses its mirror first, with apt's proxies and credentials. Any other host reads
 * `MOULT_DEBIAN_MIRROR` directly. The slow snapshot archive comes last, and also has the versions that Debian has replaced.
 */
export async function fetchDebian(
  variant: Extract<SourceVariant, { kind: 'debian' }>,
  context: FetchContext,
): Promise<Buffer> {
  const reasons: string[] = [];
  for (const fetchPackage of [fetchWithApt, fetchFromPool, fetchSnapshot]) {
    try {
      return await fetchPackage(variant, context);
    } catch (error) {
      if (!(error instanceof Unreachable)) throw error;
      reasons.push(error.message);
    }
  }
  throw new Unreachable(reasons.join(', and '));
}

/**
 * Downloads a package of any Debian suite with a private apt state, so the host's sources are neither needed nor changed. The host's apt
 * proxy settings still apply. apt's signature check is disabled: the pinned checksum is stronger, and also works for suites whose keys have
 * expired.
 */
async function fetchWithApt(
  variant: Extract<SourceVariant, { kind: 'debian' }>,
  { cacheDir, environment, signal }: FetchContext,
): Promise<Buffer> {
  await mkdir(cacheDir, { recursive: true });
  const state = join(cacheDir, partName(`apt-${variant.sha256.slice(0, 12)}-${randomUUID()}`));
  await mkdir(state, { mode: 0o700 });
  // `apt-get update` only warns of an unreachable mirror, and the download then fails without naming that cause.
  let warning: string | undefined;
  try {
    const list = join(state, 'sources.list');
    await mkdir(join(state, 'lists', 'partial'), { recursive: true });
    await mkdir(join(state, 'cache', 'archives', 'partial'), { recursive: true });
    const mirror = await findDebianMirror(environment, variant.suite);
    const line = `deb [trusted=yes arch=${variant.architecture}] ${mirror} ${variant.suite} main\n`;
    await writeFile(list, line);
    const options = [
      `Dir::State::Lists=${join(state, 'lists')}`,
      `Dir::Etc::SourceList=${list}`,
      'Dir::Etc::SourceParts=-',
      `Dir::Cache=${join(state, 'cache')}`,
      `APT::Architecture=${variant.architecture}`,
      `APT::Architectures=${variant.architecture}`,
      'Acquire::Check-Valid-Until=false',
      'APT::Sandbox::User=root',
      'APT::Get::List-Cleanup=false',
    ].flatMap((option) => ['-o', option]);
    const env = childEnvironment('apt', process.env);
    const call = { cwd: state, env, timeout: aptMs, ...(signal === undefined ? {} : { signal }) };
    const { stderr } = await run('apt-get', [...options, '-qq', 'update'], call);
    warning = findFirstError(stderr);
    await run(
      'apt-get',
      [...options, '-qq', 'download', `${variant.package}=${variant.packageVersion}`],
      call,
    );
    const [file] = (await readdir(state)).filter((name) => name.endsWith('.deb'));
    if (file === undefined) throw new Unreachable(`apt downloaded no ${variant.package}`);
    return await readFile(join(state, file));
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof Unreachable) throw error;
    const because = [warning ?? [], reason(error)].flat().join('; ');
    throw new Unreachable(`apt cannot get ${variant.package} ${variant.packageVersion} (${because})`, {
      cause: error,
    });
  } finally {
    await rm(state, { recursive: true, force: true });
  }
}

/** Describes an apt-get failure, using its first error if there is one. Later lines only sum up. */
export function reason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ('code' in error && error.code === 'ENOENT') return 'apt-get is not installed';
  if ('killed' in error && error.killed === true) return `it timed out after ${String(aptMs / 1000)} s`;
  const stderr = 'stderr' in error && typeof error.stderr === 'string' ? error.stderr.trim() : '';
  return stderr === '' ? error.message : (findFirstError(stderr) ?? stderr.split('\n').at(-1) ?? '');
}

/** apt's first error or failed fetch, without the credentials of a URL. */
function findFirstError(stderr: string): string | undefined {
  const [line] = /^(E: |W: Failed to fetch ).*/m.exec(stderr) ?? [];
  return line
    ?.replaceAll(/(?<=:\/\/)\S*@/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
