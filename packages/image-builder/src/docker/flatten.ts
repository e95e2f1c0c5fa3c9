import { spawn } from 'node:child_process';
import { pipeline } from 'node:stream/promises';
import { BuildRefused } from '../build-refused.js';
import { childEnvironment } from '../child-environment.js';
import { lastLine } from '../machine/last-line.js';

/** The time limit for piping a few hundred megabytes on a busy host (ms). */
const flattenMs = 600_000;

/**
 * Creates an image from a container's files. It uses export and import instead of commit, so that deleted files do not survive in a lower
 * layer. Both exit codes are checked, because a truncated export still imports. Tests replace the `docker` program.
 */
export async function flatten(
  id: string,
  { tag, command }: { readonly tag: string; readonly command: readonly string[] },
  { signal, docker = 'docker' }: { readonly signal?: AbortSignal | undefined; readonly docker?: string } = {},
): Promise<void> {
  const limits = AbortSignal.any([AbortSignal.timeout(flattenMs), ...(signal === undefined ? [] : [signal])]);
  const env = childEnvironment('docker', process.env);
  const options = { signal: limits, killSignal: 'SIGKILL', env } as const;
  const source = spawn(docker, ['export', id], { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const change = `CMD ${JSON.stringify(command)}`;
  const sink = spawn(docker, ['import', '--change', change, '-', tag], {
    ...options,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const ends = [waitForExit('export', source), waitForExit('import', sink)];
  // Ignore a broken pipe between `docker export` and `docker import`, because their exit statuses are more informative.
  await pipeline(source.stdout, sink.stdin).catch(() => undefined);
  const failed = (await Promise.all(ends)).filter((end) => end !== undefined);
  signal?.throwIfAborted();
  if (failed.length > 0) throw new BuildRefused('base', `${tag} could not be created: ${failed.join('; ')}.`);
}

/** Waits for a process and describes its failure; undefined if it succeeded. */
async function waitForExit(
  name: string,
  child: Pick<ReturnType<typeof spawn>, 'once' | 'stderr'>,
): Promise<string | undefined> {
  let said = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (said = (said + text).slice(-4096)));
  return new Promise((resolve) => {
    child.once('error', (error) => {
      resolve(`docker ${name} did not end (${error.message})`);
    });
    child.once('close', (code, by) => {
      const how = code === null ? `was ended by ${by ?? 'a signal'}` : `ended with exit code ${code}`;
      resolve(code === 0 ? undefined : `docker ${name} ${how}, last output: ${lastLine(said)}`);
    });
  });
}
