import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Testbed } from '@moult/guest-files/internal/testbed';

const root = join(import.meta.dirname, '../../../..');

/** A command's exit code and output. */
export interface CommandEnd {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const started = (main: string): readonly string[] => [process.execPath, join(root, 'packages', main)];

/** The command that starts the compiled image builder. */
export const commandLine: readonly string[] = started('image-builder/dist/main.js');

/** The command that starts `moult image`. */
export const moultImage: readonly string[] = [...started('cli/dist/main.js'), 'image'];

/** The command that starts Moult's bundle, as users install it. */
export const installedMoult: readonly string[] = started('moult/dist/main.js');

/** Runs a program against the testbed's cloud. `onLine` sees each line on standard error and may send a signal. */
export async function command(
  testbed: Testbed,
  [program = '', ...args]: readonly string[],
  onLine: (line: string, signal: (name: NodeJS.Signals) => void) => void = () => undefined,
): Promise<CommandEnd> {
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    ...testbed.cloud.env,
    XDG_CACHE_HOME: testbed.cacheDir,
    NO_COLOR: '1',
  };
  // The test runner's FORCE_COLOR would add colour codes to the child's output.
  delete env['FORCE_COLOR'];
  const child = spawn(program, args, {
    cwd: root,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 150_000,
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  createInterface({ input: child.stderr }).on('line', (line) => {
    stderr += `${line}\n`;
    onLine(line, (name) => void child.kill(name));
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  return { code, stdout, stderr };
}
