import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type HostKey, parseHostKey, variable } from '@moult/aws/internal';
import { childEnvironment } from '../../account/child-environment.js';

const run = promisify(execFile);

/** Timeout of `ssh -G` and `ssh-keygen -F`, which only read files (ms). */
const readMs = 5_000;

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Looks up a machine's host keys, under any of its addresses, in all `known_hosts` files of the operator's SSH configuration, including hashed entries.
 * Empty without OpenSSH.
 */
export async function findKnownHostKeys(
  hosts: readonly string[],
  environment: Environment,
): Promise<readonly HostKey[]> {
  const [first] = hosts;
  if (first === undefined) return [];
  const env = childEnvironment('ssh', environment);
  const words = async (program: string, args: readonly string[]): Promise<string> => {
    // A failure counts as no output, because `ssh-keygen -F` exits with an error if the host or the file is not found.
    const { stdout } = await run(program, [...args], { env, timeout: readMs }).catch(() => ({ stdout: '' }));
    return stdout;
  };
  const files = knownHostsFiles(await words('ssh', ['-G', '--', first]), variable(environment, 'HOME'));
  const found = await Promise.all(
    files.flatMap((file) => hosts.map((host) => words('ssh-keygen', ['-F', host, '-f', file]))),
  );
  const keys = found.flatMap(keysFound);
  return [...new Map(keys.map((key) => [key.blob, key])).values()];
}

/** Parses the paths of the `known_hosts` files from the output of `ssh -G`. Pure. */
export function knownHostsFiles(settings: string, home = '~'): readonly string[] {
  return [...settings.matchAll(/^(?:user|global)knownhostsfile (.+)$/gm)]
    .flatMap(([, files = '']) => files.split(' '))
    .filter((file) => file !== '' && file !== 'none')
    .map((file) => file.replace(/^~(?=\/)/, home));
}

/** Parses the output of `ssh-keygen -F`: a comment, then the host name or its hash with the key. Skips revoked keys and CA keys. Pure. */
export function keysFound(output: string): readonly HostKey[] {
  return output
    .split('\n')
    .filter((line) => /^[^#@\s]/.test(line))
    .flatMap((line) => parseHostKey(line.replace(/^\S+\s+/, '')) ?? []);
}
