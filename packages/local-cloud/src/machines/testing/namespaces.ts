import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

/** Runs a shell script in a new namespace, where `"$@"` starts the TypeScript program. Returns all its output, and throws if it fails. */
export async function runInNamespace(kind: 'mount' | 'net', script: string, program: URL): Promise<string> {
  const command = [process.execPath, '--import', 'tsx', fileURLToPath(program)];
  const { stdout } = await execa('unshare', [
    `--${kind}`,
    'sh',
    '-ec',
    `exec 2>&1\n${script}`,
    'sh',
    ...command,
  ]);
  return stdout;
}
