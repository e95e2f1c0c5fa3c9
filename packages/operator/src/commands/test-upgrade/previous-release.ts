import { existsSync } from 'node:fs';
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { packageCommand, variable } from '@moult/aws/internal';
import { z } from 'zod';
import type { Config } from '../../account/settings/config.js';
import { sources } from '../../account/settings/sources.js';
import { childEnvironment } from '../../account/child-environment.js';
import { CommandFailed } from '@moult/service';
import type { Interrupts } from '../../messages/interrupts.js';
import type { DesiredDeployment } from '../../provisioned/release/desired-deployment.js';

/** An earlier release as published, with its original dependencies. */
export interface InstalledRelease extends AsyncDisposable {
  /** The package and its version, such as `@moult/infra-v1@0.1.0`. */
  readonly what: string;
  /** Runs a command of the release and forwards interrupts. Passes its stderr to `say` line by line, and returns the exit code. */
  run(
    command: string,
    env: Readonly<Record<string, string>>,
    interrupts: Pick<Interrupts, 'first' | 'second'>,
  ): Promise<number>;
}

const packageSchema = z.object({ bin: z.record(z.string(), z.string()) });

/**
 * Provides a published release with its original dependencies: from the folder `MOULT_RELEASES` (as in Moult's image), else from the configured npm
 * registry.
 * @throws {CommandFailed} if the release is unavailable.
 */
export async function installRelease(
  release: DesiredDeployment,
  say: (line: string) => void,
): Promise<InstalledRelease> {
  const folder = variable(process.env, 'MOULT_RELEASES');
  return folder === undefined ? installFromRegistry(release, say) : installFromFolder(release, folder, say);
}

/** Provides a release from a folder that holds built releases in the repository's layout. */
async function installFromFolder(
  { name, package: published }: DesiredDeployment,
  folder: string,
  say: (line: string) => void,
): Promise<InstalledRelease> {
  const homes = ['infra', 'infra/examples/releases'].map((parent) =>
    resolve(folder, parent, name.replace(/^infra-/, '')),
  );
  const home = homes.find((one) => existsSync(join(one, 'package.json')));
  if (home === undefined) {
    const next = packageCommand(name, process.env);
    throw CommandFailed.of(
      'previous-release-unavailable',
      1,
      `The previous release ${name} is not in ${folder}.`,
      `${next} --help`,
    );
  }
  const main = join(home, 'src/main.js');
  const manifest = await readFile(join(home, 'package.json'), 'utf8');
  const { version } = z.object({ version: z.string() }).parse(JSON.parse(manifest));
  const cwd = await mkdtemp(join(tmpdir(), 'moult-previous-'));
  return {
    what: `${published.name}@${version}`,
    run: createReleaseRunner({ main, cwd, say }),
    [Symbol.asyncDispose]: () => rm(cwd, { recursive: true, force: true }),
  };
}

async function installFromRegistry(
  { name, package: { name: packageName, version } }: DesiredDeployment,
  say: (line: string) => void,
): Promise<InstalledRelease> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-previous-'));
  const what = `${packageName}@${version}`;
  await writeFile(join(folder, 'package.json'), '{ "private": true }\n');
  // Copies the project's `.npmrc` into the install folder, because npm reads a project's registries and credentials only from there.
  await copyFile('.npmrc', join(folder, '.npmrc')).catch(() => undefined);
  const args = ['install', '--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error', what];
  const { execa } = await import('execa');
  const installed = await execa('npm', args, {
    cwd: folder,
    env: childEnvironment('npm', process.env),
    extendEnv: false,
    reject: false,
  });
  if (installed.failed) {
    await rm(folder, { recursive: true, force: true });
    const said = installed.stderr.split('\n').find((line) => /^npm error (?!code)\S/.test(line));
    const because = said ?? installed.shortMessage;
    throw CommandFailed.of(
      'previous-release-unavailable',
      1,
      `${what} cannot be installed: ${because}`,
      'npm config get registry',
    );
  }
  const home = join(folder, 'node_modules', packageName);
  const { bin } = packageSchema.parse(JSON.parse(await readFile(join(home, 'package.json'), 'utf8')));
  const main = join(home, bin[name] ?? '');
  return {
    what,
    run: createReleaseRunner({ main, cwd: folder, say }),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}

function createReleaseRunner({
  main,
  cwd,
  say,
}: {
  readonly main: string;
  readonly cwd: string;
  readonly say: (line: string) => void;
}): InstalledRelease['run'] {
  return async (command, env, { first, second }) => {
    const { execa } = await import('execa');
    const child = execa(process.execPath, [main, command], {
      cwd,
      env: { ...childEnvironment('release', process.env), ...env },
      extendEnv: false,
      stdin: 'ignore',
      stdout: 'ignore',
      stderr: 'pipe',
      reject: false,
      buffer: false,
      // The child gets its own process group, so that Ctrl-C reaches only this process, which forwards each interrupt once.
      detached: true,
    });
    const pass = (): void => void child.kill('SIGINT');
    for (const signal of [first, second]) {
      if (signal.aborted) pass();
      else signal.addEventListener('abort', pass, { once: true });
    }
    for await (const line of child.iterable({ from: 'stderr' })) say(line);
    return (await child).exitCode ?? 1;
  };
}

/**
 * Converts a configuration to environment variables for another release. Omitted settings are empty, which counts as unset: otherwise this process's own
 * variables would apply.
 */
export function asVariables(config: Config): Record<string, string> {
  return Object.fromEntries(
    (Object.keys(sources) as (keyof Config)[]).map((key) => {
      const value = config[key] ?? '';
      return [sources[key].variable, typeof value === 'object' ? textOf(value) : String(value)];
    }),
  );
}

function textOf(value: object): string {
  return Array.isArray(value) ? value.join(',') : JSON.stringify(value);
}
