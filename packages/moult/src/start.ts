import { existsSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cleanValue } from '@moult/service/internal';
import type { Program } from './programs.js';

/** The root folder of all programs. The package has the same layout as the repository. */
const root = new URL('../../../', import.meta.url);

/** The program that checks the local cloud's prerequisites and installs missing ones. */
const bootstrap = 'packages/rehearsal/src/bootstrap/local-cloud-main';

/**
 * Runs a subcommand's program in this process, so that it controls signals, the terminal and the exit code. Its `next:` hints use the same
 * launcher as this invocation.
 */
export async function start(program: Program, args: readonly string[]): Promise<void> {
  process.stdout.on('error', exitIfReaderIsGone);
  process.env['MOULT_COMMAND'] ??= chooseLauncher(process.argv[1] ?? '');
  // In the bundled package, tells `test-upgrade` where the previous release is. In a checkout, `test-upgrade` packs that release itself.
  if (isThere(new URL('infra/v1/src/main.js', root).href))
    process.env['MOULT_RELEASES'] ??= fileURLToPath(root);
  const folder = (await import('@moult/operator/internal/flags')).findProjectFolder();
  useProjectHome(program, folder);
  process.argv.splice(
    2,
    Infinity,
    ...(program.begins ?? []),
    ...(['completion', 'rehearse'].includes(program.name) ? args : args.map(resolveShippedImage)),
  );
  if (
    program.name === 'local-cloud' &&
    args[0] === 'up' &&
    !args.includes('--help') &&
    !args.includes('-h')
  ) {
    await load(bootstrap);
    if (process.exitCode !== undefined) return;
  }
  await load(program.main);
}

/** Ends as other programs do when their reader, such as `head`, has exited. A program that has a listener of its own decides for itself. */
function exitIfReaderIsGone(error: NodeJS.ErrnoException): void {
  if (process.stdout.listenerCount('error') > 1) return;
  if (error.code !== 'EPIPE') throw error;
  // The exit code of a process that SIGPIPE has killed. Node.js ignores that signal.
  process.exit(141);
}

/** Uses the project's tools, and in a rehearsal its images, also from a subfolder. */
function useProjectHome(program: Program, folder: string): void {
  const given = cleanValue(process.env['MOULT_HOME'] ?? '');
  const home = resolve(folder, given === '' ? '.moult' : given);
  loadFoundTools(home);
  // Compiling the bundle is a third of a command's start-up time. Node.js's own folder is in /tmp, where another user could plant code,
  // and the commands that become root would leave files that the user cannot delete.
  if (existsSync(home) && !['local-cloud', 'rehearse'].includes(program.name))
    enableCompileCache(join(home, 'compile-cache'));
  if (program.name === 'rehearse' && folder !== process.cwd()) process.env['MOULT_HOME'] = home;
}

/** Loads the paths that a rehearsal saved after installing Terraform or finding a provider mirror. Existing variables take precedence. */
function loadFoundTools(home: string): void {
  const found = join(home, 'found.env');
  if (existsSync(found)) process.loadEnvFile(found);
}

/** The launcher for `next:` hints: `npx moult` if Moult is installed, or the package name if npx fetched it temporarily. Pure. */
export function chooseLauncher(command: string): string {
  return /[\\/]_npx[\\/]/.test(command) ? 'npx @moult/moult' : 'npx moult';
}

/** Resolves `SERVICE/VERSION` to the image definition that ships with Moult, unless the working directory has such a folder. */
export function resolveShippedImage(arg: string): string {
  if (!/^[a-z][a-z0-9-]*\/v\d+$/.test(arg) || existsSync(arg)) return arg;
  const folder = fileURLToPath(new URL(`images/${arg}`, root));
  return existsSync(folder) ? folder : arg;
}

/** Imports the compiled `.js` module, or the `.ts` source in a checkout. */
async function load(main: string): Promise<void> {
  const [file = ''] = ['js', 'ts'].map((ending) => new URL(`${main}.${ending}`, root).href).filter(isThere);
  await import(file);
}

function isThere(url: string): boolean {
  return existsSync(fileURLToPath(url));
}
