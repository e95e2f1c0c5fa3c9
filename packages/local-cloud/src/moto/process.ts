import { spawn, type ChildProcess } from 'node:child_process';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { childEnvironment } from '../machines/child-environment.js';
import { pollUntil } from '../until.js';
import {
  describeSource,
  findMoto,
  NoControlPlane,
  oldestMoto,
  serveCommand,
  type MotoSource,
} from './find.js';
import { isTooOld, readMotoVersion, findChildPython } from './version.js';

/** A running moto server, which is stopped on disposal. */
export interface MotoServer {
  readonly port: number;
  readonly source: MotoSource;
  /** Undefined if the version cannot be determined. */
  readonly version: string | undefined;
  [Symbol.asyncDispose](): Promise<void>;
}

/** moto's startup time limit. It imports many large Python modules before it responds. */
const startDeadlineMs = 60_000;

/**
 * A shell wrapper that kills its command when standard input closes. The pipe closes however this process dies, so moto never outlives its
 * cloud, even after SIGKILL. The wrapper also exits when the command does. `$1` is an extra cleanup command.
 */
const watchdog = [
  'cleanup=$1; shift; exec 3<&0',
  '"$@" </dev/null 3<&- & child=$!',
  '{ cat <&3 >/dev/null; kill -9 $child 2>/dev/null; } &',
  'wait $child; trap "" TERM; kill 0; eval "$cleanup"; exit 1',
].join('\n');

/** Starts moto on a free loopback port and waits until it responds. Throws if moto is missing or too old. */
export async function startMoto(
  cloudId: string,
  env: NodeJS.ProcessEnv,
  accountId?: string,
): Promise<MotoServer> {
  const server = await serveMoto(await findMoto(env['PATH'] ?? '', env), cloudId, env, accountId);
  try {
    refuseOld(server);
    return server;
  } catch (cause) {
    await server[Symbol.asyncDispose]();
    throw cause;
  }
}

/** Starts moto from the given source without checking its version. */
export async function serveMoto(
  source: MotoSource,
  cloudId: string,
  env: NodeJS.ProcessEnv,
  accountId?: string,
): Promise<MotoServer> {
  const port = await freePort();
  const container = `local-cloud-${cloudId}-moto`;
  const cleanup = source.kind === 'container' ? `docker rm -f ${container} >/dev/null 2>&1` : ':';
  const args = [
    '-c',
    watchdog,
    'moto-watchdog',
    cleanup,
    ...serveCommand(source, port, { cloudId, container, accountId }),
  ];
  const child = spawn('/bin/sh', args, {
    // Use a separate process group, so that Ctrl-C does not stop moto before the instances are cleaned up.
    detached: true,
    stdio: ['pipe', 'ignore', 'pipe'],
    env: {
      ...childEnvironment(source.kind === 'container' ? 'docker' : 'moto', env),
      MOTO_EC2_LOAD_DEFAULT_AMIS: 'false',
      ...(accountId === undefined ? {} : { MOTO_ACCOUNT_ID: accountId }),
    },
  });
  const stderr = keepTail(child);
  try {
    await waitUntilResponding(port, child, stderr);
    const version = await readVersion(source, child);
    return { port, source, version, [Symbol.asyncDispose]: () => end(child) };
  } catch (cause) {
    await end(child);
    throw cause;
  }
}

/** Determines moto's version from the image tag or from its Python; undefined if that fails. */
async function readVersion(source: MotoSource, child: ChildProcess): Promise<string | undefined> {
  if (source.kind === 'container') return source.image.split(':').at(-1);
  const python = source.kind === 'module' ? source.python : await findChildPython(child.pid ?? 0);
  return python === undefined ? undefined : readMotoVersion(python);
}

/** Refuses an outdated moto, which would silently overwrite a locked Terraform state. */
function refuseOld({ source, version }: MotoServer): void {
  if (!isTooOld(version)) return;
  throw new NoControlPlane(
    `The moto found (${describeSource(source)}) is version ${String(version)}; ${oldestMoto} or newer is needed.`,
  );
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, 'exit');
  child.stdin?.end();
  await exited;
}

function keepTail(child: ChildProcess): () => string {
  let tail = '';
  child.stderr?.setEncoding('utf8').on('data', (chunk: string) => (tail = (tail + chunk).slice(-2000)));
  // Ignore the broken pipe on stdin once moto's wrapper shell has exited.
  child.stdin?.on('error', () => undefined);
  return () => tail;
}

async function waitUntilResponding(port: number, child: ChildProcess, stderr: () => string): Promise<void> {
  const answers = async (): Promise<true | undefined> => {
    if (child.exitCode !== null || child.signalCode !== null)
      throw new NoControlPlane(`moto exited during startup: ${stderr()}`);
    const signal = AbortSignal.timeout(5000);
    const response = await fetch(`http://127.0.0.1:${port}/moto-api/data.json`, { signal }).catch(() => null);
    return response?.ok === true ? true : undefined;
  };
  if ((await pollUntil(answers, { everyMs: 50, withinMs: startDeadlineMs })) === undefined)
    throw new NoControlPlane(`moto did not answer within ${startDeadlineMs / 1000} s: ${stderr()}`);
}

/** Finds a currently free port. If another process takes it before moto binds it, the start fails with an error. */
async function freePort(): Promise<number> {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  await once(server, 'close');
  if (address === null || typeof address === 'string') throw new Error('no port was given');
  return address.port;
}
