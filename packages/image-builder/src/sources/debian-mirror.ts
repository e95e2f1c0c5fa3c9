import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { variable } from '@moult/aws/internal';
import { childEnvironment } from '../child-environment.js';
import { Unreachable } from './unreachable.js';

const run = promisify(execFile);
const format = '$(REPO_URI) $(ORIGIN)';

/**
 * Returns the Debian mirror for a suite: `MOULT_DEBIAN_MIRROR`, or the one in this host's apt sources. There is no built-in default,
 * because the right mirror depends on the host's network.
 */
export async function findDebianMirror(
  environment: Readonly<Record<string, string | undefined>>,
  suite = '',
): Promise<string> {
  const archive = await mainArchive(environment);
  return suite.endsWith('-security') ? securityArchive(archive) : archive;
}

/** Security updates are in a separate archive, which mirrors serve beside the main one. */
function securityArchive(archive: string): string {
  return archive.replace(/\/debian\/?$/, '/debian-security');
}

async function mainArchive(environment: Readonly<Record<string, string | undefined>>): Promise<string> {
  const named = variable(environment, 'MOULT_DEBIAN_MIRROR');
  if (named !== undefined) return named;
  const targets = await run('apt-get', ['indextargets', '--format', format, 'Created-By: Packages'], {
    env: childEnvironment('apt', process.env),
  }).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT')
      throw new Unreachable('apt-get is not installed', { cause });
    return null;
  });
  const mirror = mirrorIn(targets?.stdout ?? '');
  if (mirror !== undefined) return mirror;
  throw new Unreachable('apt has no Debian source on this host');
}

/** Finds the main Debian archive in lines of `URI ORIGIN`. The security archive is skipped, because it has no complete suite. */
export function mirrorIn(targets: string): string | undefined {
  return targets
    .split('\n')
    .map((line) => line.split(' '))
    .find(([uri = '', origin]) => origin === 'Debian' && !uri.includes('security'))?.[0];
}
