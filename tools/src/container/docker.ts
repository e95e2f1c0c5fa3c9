import { execa } from 'execa';
import { CannotBuild } from './cannot-build.js';

/** Runs the docker client with its output on standard error. Rejects with its error message. */
export async function runDocker(args: readonly string[]): Promise<void> {
  await execa('docker', args, { stdin: 'ignore', stdout: process.stderr, stderr: ['inherit', 'pipe'] });
}

/**
 * Evaluates a `docker image inspect` template; null if there is no such image.
 * @throws {CannotBuild} if Docker is unreachable.
 */
export async function inspectImage(image: string, template: string): Promise<string | null> {
  const asked = await execa('docker', ['image', 'inspect', '--format', template, image], { reject: false });
  if (asked.exitCode === 0) return asked.stdout.trim();
  if (/no such image/i.test(asked.stderr)) return null;
  throw new CannotBuild(
    `docker image inspect ${image}: ${asked.stderr.trim() || asked.shortMessage}`,
    'npm run bootstrap',
  );
}
