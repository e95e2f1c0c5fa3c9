import { execFile } from 'node:child_process';
import { access, constants } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import { promisify } from 'node:util';
import { childEnvironment } from '../machines/child-environment.js';
import { label } from '../machines/names.js';

const run = promisify(execFile);

/** The moto version that the local cloud is tested with. */
export const testedMoto = '5.2.1';

/** moto's container image. It is pinned by tag, because no registry was reachable to read its digest. */
export const motoImage: `motoserver/moto:${typeof testedMoto}` = `motoserver/moto:${testedMoto}`;

/** The minimum moto version. Older ones lack subnet reservations, and those before 5.1.5 ignore `If-Match` in S3. */
export const oldestMoto = '5.1.20';

/** A way to run moto on this host. */
export type MotoSource =
  | { readonly kind: 'container'; readonly image: string }
  | { readonly kind: 'command'; readonly path: string }
  | { readonly kind: 'module'; readonly python: string };

/** No way to run moto was found; the message says what was tried and what to install. */
export class NoControlPlane extends Error {
  override readonly name = 'NoControlPlane';
}

/** The folder of the virtual environment into which Moult's bootstrap installs moto. */
export function findOwnEnvironment({
  XDG_CACHE_HOME: cache = '',
  HOME: home = homedir(),
}: NodeJS.ProcessEnv): string {
  return join(isAbsolute(cache) ? cache : join(home, '.cache'), 'moult', `moto-${testedMoto}`);
}

/**
 * Finds moto, in this order: Moult's virtual environment, a local image, `moto_server` on the PATH, a Python module, a pulled image.
 * Pulling comes last, so that a download never delays a start unnecessarily.
 */
export async function findMoto(path: string, env: NodeJS.ProcessEnv): Promise<MotoSource> {
  const present = await findInstalledMoto(path, env);
  if (present !== undefined) return present;
  if (await canRun('docker', ['pull', '--quiet', motoImage], { path, timeout: 180_000 }))
    return { kind: 'container', image: motoImage };
  throw new NoControlPlane(
    `No moto found: image ${motoImage} is not present and cannot be pulled, moto_server is not on the PATH, and ` +
      `python3 has no module moto. Install one: docker pull, or pip install "moto[server]==${testedMoto}" in a virtual environment.`,
  );
}

/** Finds moto without downloading anything; undefined if it is not installed. */
export async function findInstalledMoto(
  path: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<MotoSource | undefined> {
  const own = await findOnPath('python3', join(findOwnEnvironment(env), 'bin'));
  if (own !== undefined) return { kind: 'module', python: own };
  const succeeds = (command: string, args: readonly string[], timeout: number) =>
    canRun(command, args, { path, timeout });
  if (await succeeds('docker', ['image', 'inspect', motoImage], 5000))
    return { kind: 'container', image: motoImage };
  const command = await findOnPath('moto_server', path);
  if (command !== undefined) return { kind: 'command', path: command };
  const python = (await findOnPath('python3', path)) ?? '/usr/bin/python3';
  if (await succeeds(python, ['-c', 'import moto.server'], 15_000)) return { kind: 'module', python };
  return undefined;
}

async function canRun(
  command: string,
  args: readonly string[],
  { path, timeout }: { readonly path: string; readonly timeout: number },
): Promise<boolean> {
  try {
    const program = command === 'docker' ? 'docker' : 'moto';
    await run(command, args, { timeout, env: { ...childEnvironment(program, process.env), PATH: path } });
    return true;
  } catch {
    return false;
  }
}

async function findOnPath(command: string, path: string): Promise<string | undefined> {
  for (const directory of path.split(delimiter)) {
    const candidate = join(directory, command);
    const found = await access(candidate, constants.X_OK).then(
      () => true,
      () => false,
    );
    if (found && directory !== '') return candidate;
  }
  return undefined;
}

/** Returns the command that serves moto on a loopback port. A container gets its cloud's label, so that `down --all` finds it. */
export function serveCommand(
  source: MotoSource,
  port: number,
  {
    cloudId,
    container,
    accountId,
  }: { readonly cloudId: string; readonly container: string; readonly accountId?: string | undefined },
): readonly [string, ...string[]] {
  const listen = ['-H', '127.0.0.1', '-p', String(port)];
  switch (source.kind) {
    case 'command':
      return [source.path, ...listen];
    case 'module':
      return [source.python, '-m', 'moto.server', ...listen];
    case 'container':
      return [
        ...(['docker', 'run', '--rm', '--name', container, '--label', `${label.cloud}=${cloudId}`] as const),
        // A container does not inherit the environment, so moto's variables are passed explicitly.
        ...['--env', 'MOTO_EC2_LOAD_DEFAULT_AMIS=false'],
        ...(accountId === undefined ? [] : ['--env', `MOTO_ACCOUNT_ID=${accountId}`]),
        ...['-p', `127.0.0.1:${port}:5000`, source.image],
      ];
  }
}

/** Describes a moto source for messages. */
export function describeSource(source: MotoSource): string {
  switch (source.kind) {
    case 'command':
      return source.path;
    case 'module':
      return `${source.python} -m moto.server`;
    case 'container':
      return `image ${source.image}`;
  }
}
