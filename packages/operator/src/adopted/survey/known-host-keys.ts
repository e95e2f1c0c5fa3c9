import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type HostKey, parseHostKey, pathVariable } from '@moult/aws';
import { childEnvironment } from '../../program/child-environment.js';

const run = promisify(execFile);

/** They read files (ms). */
const readMs = 5_000;

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The host keys by which the operator's own SSH knows a machine, under any of its addresses: from every `known_hosts` of their configuration,
 * also where names are hashed. Without OpenSSH there are none.
 */
export async function knownHostKeys(
  hosts: readonly string[],
  environment: Environment,
): Promise<readonly HostKey[]> {
  const [first] = hosts;
  if (first === undefined) return [];
  const env = childEnvironment('ssh', environment);
  const words = async (program: string, args: readonly string[]): Promise<string> => {
    // Not found is exit code 1, and so is a file that does not exist.
    const { stdout } = await run(program, [...args], { env, timeout: readMs }).catch(() => ({ stdout: '' }));
    return stdout;
  };
  const files = knownHostsFiles(await words('ssh', ['-G', '--', first]), pathVariable(environment, 'HOME'));
  const found = await Promise.all(
    files.flatMap((file) => hosts.map((host) => words('ssh-keygen', ['-F', host, '-f', file]))),
  );
  const keys = found.flatMap(keysFound);
  return [...new Map(keys.map((key) => [key.blob, key])).values()];
}

/** The files that `ssh -G` names. Pure. */
export function knownHostsFiles(settings: string, home = '~'): readonly string[] {
  return [...settings.matchAll(/^(?:user|global)knownhostsfile (.+)$/gm)]
    .flatMap(([, files = '']) => files.split(' '))
    .filter((file) => file !== '' && file !== 'none')
    .map((file) => file.replace(/^~(?=\/)/, home));
}

/** What `ssh-keygen -F` prints: a comment, then the name, or its hash, with the key. Keys that are revoked or of an authority are left out. Pure. */
export function keysFound(output: string): readonly HostKey[] {
  return output
    .split('\n')
    .filter((line) => /^[^#@\s]/.test(line))
    .flatMap((line) => parseHostKey(line.replace(/^\S+\s+/, '')) ?? []);
}
