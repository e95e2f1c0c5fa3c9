import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { promisify } from 'node:util';
import { childEnvironment } from '../machines/child-environment.js';
import { oldestMoto } from './find.js';

const run = promisify(execFile);

/** Reads moto's version from a Python interpreter's package metadata, because importing moto takes a second. */
export async function readMotoVersion(python: string): Promise<string | undefined> {
  const script = 'from importlib.metadata import version; print(version("moto"))';
  return run(python, ['-c', script], { timeout: 15_000, env: childEnvironment('moto', process.env) }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}

/**
 * Finds the Python interpreter that runs `moto_server`, which has no version flag and may be a wrapper. `parent` is the shell that started
 * it. Undefined if no child process is Python.
 */
export async function findChildPython(parent: number): Promise<string | undefined> {
  const children = await readFile(`/proc/${parent}/task/${parent}/children`, 'utf8').catch(() => '');
  for (const pid of children.trim().split(' ')) {
    const [command = ''] = (await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')).split('\0');
    if (basename(command).startsWith('python')) return command;
  }
  return undefined;
}

/** Whether a moto version is too old. An unknown version is accepted. */
export function isTooOld(version: string | undefined): boolean {
  return version !== undefined && !atLeast(version, oldestMoto);
}

/** Whether a dotted version is at least `oldest`, comparing the first three numbers. */
export function atLeast(version: string, oldest: string): boolean {
  const numbers = (text: string) =>
    text
      .split('.')
      .slice(0, 3)
      .map((part) => Number.parseInt(part, 10) || 0);
  const [have, need] = [numbers(version), numbers(oldest)];
  const different = need.findIndex((part, index) => part !== (have[index] ?? 0));
  return different < 0 || (have[different] ?? 0) > (need[different] ?? 0);
}
