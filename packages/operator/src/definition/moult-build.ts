import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execaSync } from 'execa';

let known: string | undefined;

/**
 * Identifies the code that is running, because every installation from git has the same version. The bundle carries a checksum of its files, a
 * checkout has its commit, and a published package has its version.
 */
export function moultBuild(): string {
  return (known ??= identify());
}

function identify(): string {
  const root = new URL('../../../../', import.meta.url);
  const stamp = new URL('build-id', root);
  if (existsSync(stamp)) return readFileSync(stamp, 'utf8').trim();
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  const { version } = JSON.parse(manifest) as { readonly version: string };
  if (!existsSync(new URL('layers.json', root))) return version;
  const args = ['describe', '--always', '--dirty', '--exclude=*'];
  const { stdout, failed } = execaSync('git', args, { cwd: fileURLToPath(root), reject: false });
  return failed ? version : `${version}+${stdout}`;
}
