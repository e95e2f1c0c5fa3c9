import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { recipeOf, type Base } from './base-recipe.js';
import { childEnvironment } from './child-environment.js';
import { droppedSuiteError, listArchiveSources } from './debian-archive.js';
import { ignoreAbsence, type Engine } from './engine.js';
import { drainProgress } from './engine-progress.js';
import { HostCommandFailed, runHostCommand } from './host-command.js';
import { openMemoryTmpdir } from './memory-tmpdir.js';

/** Debian's bootstrap tool, which may not be installed on the host. */
const bootstrapper = 'mmdebstrap';

/**
 * The bootstrap time limit, so that a slow mirror cannot block a cloud forever. It takes 20 s on an idle host and ten minutes on a busy
 * one.
 */
const bootstrapTimeoutMs = 1_800_000;

/** Options that shorten this build, and those of all images that copy its result. */
const shortcuts = [
  // dpkg need not flush files that go straight into an archive. On an instance, it must behave as it does on EC2.
  '--dpkgopt=force-unsafe-io',
  '--customize-hook=rm "$1/etc/dpkg/dpkg.cfg.d/99mmdebstrap"',
  // Translations and changelogs are a fifth of the image. dpkg's `path-exclude` would make mmdebstrap filter every archive, which is slower.
  '--customize-hook=rm -rf "$1"/usr/share/locale/*/ "$1"/usr/share/doc/*/*.gz',
];

/** Whether this host can make a root file system without a container registry. */
export async function canBootstrap(): Promise<boolean> {
  return runHostCommand(bootstrapper, ['--version']).then(
    () => true,
    () => false,
  );
}

/** A request for a Debian root file system, with its Docker tag and a progress callback. */
export interface WantedRoot extends Base {
  readonly tag: string;
  readonly tell: (phase: string) => void;
  /** Aborted when the result is no longer needed. */
  readonly signal: AbortSignal | undefined;
}

/**
 * Builds a Debian root file system with mmdebstrap, imports it as a Docker image and reports progress. If the mirrors have dropped an old
 * suite, it is built from Debian's archive, which then also becomes the image's apt source.
 */
export async function bootstrap(engine: Engine, wanted: WantedRoot): Promise<void> {
  const archiveSources = listArchiveSources(wanted.suite, process.env);
  try {
    await bootstrapFrom(engine, wanted, []);
  } catch (error) {
    const isDropped =
      error instanceof HostCommandFailed && new RegExp(droppedSuiteError, 'm').test(error.stderr);
    if (!isDropped || archiveSources.length === 0) throw error;
    wanted.tell("switching to Debian's archive of old releases");
    await bootstrapFrom(engine, wanted, archiveSources);
  }
}

/** Runs mmdebstrap once. Without `sources`, it uses its default mirrors. */
async function bootstrapFrom(engine: Engine, wanted: WantedRoot, sources: readonly string[]): Promise<void> {
  const { tag, suite, tell, signal } = wanted;
  // Even with `force-unsafe-io`, dpkg flushes its database several times for each package.
  await using scratch = await openMemoryTmpdir();
  signal?.throwIfAborted();
  const options = ['--variant=minbase', '--format=tar', `--include=${recipeOf(wanted).packages.join(',')}`];
  const [program, ...args] = scratch.wrap([bootstrapper, ...options, ...shortcuts, suite, '-', ...sources]);
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: childEnvironment('tool', process.env),
    timeout: bootstrapTimeoutMs,
  });
  const end = (): void => void child.kill();
  signal?.addEventListener('abort', end);
  // Unlike `exit`, `close` follows the last line of stderr, which decides about the fallback.
  const exited = once(child, 'close') as Promise<[number | null]>;
  let errors = '';
  createInterface({ input: child.stderr }).on('line', (line) => {
    const phase = phaseOf(line);
    if (phase !== undefined) tell(phase);
    // Collect mmdebstrap's stderr for the error message, except its informational lines (`I: `).
    else if (!line.startsWith('I: ')) errors = `${errors}${line}\n`.slice(-4_000);
  });
  try {
    // Start the Docker import only once mmdebstrap has output. The request headers are sent with the first byte, and Docker times out after
    // five minutes without them.
    await once(child.stdout, 'readable');
    if (child.stdout.readableLength > 0) {
      const [repo, version] = tag.split(':');
      await drainProgress(await engine.importImage(child.stdout, { fromSrc: '-', repo, tag: version }));
    }
    const [exitCode] = await exited;
    if (exitCode === 0) return;
    await ignoreAbsence(engine.getImage(tag).remove() as Promise<unknown>);
    throw new HostCommandFailed(bootstrapper, { exitCode: exitCode ?? undefined, stderr: errors.trim() });
  } finally {
    signal?.removeEventListener('abort', end);
    // Terminate mmdebstrap, which would block on its pipe forever if the import failed. On SIGTERM it removes its own files.
    end();
  }
}

/** Extracts the phase from an mmdebstrap line such as `I: extracting archives...`; undefined for other lines. */
function phaseOf(line: string): string | undefined {
  return /^I: (.+)\.\.\.$/.exec(line)?.[1];
}
