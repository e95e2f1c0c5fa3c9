import { resolve } from 'node:path';
import { Writable } from 'node:stream';
import { commandEnvironment } from '@moult/aws/internal';
import { terminalLine } from '@moult/image-builder/internal';
import { type ClusterDefinition, loadClusters, selectCluster } from '@moult/operator/internal';
import { ClusterError, type ClusterIo, type OpenClusterOptions } from '@moult/operator/internal/api';
import {
  createClusterCommands,
  type Frontend,
  locateInProject,
  onAbort,
} from '@moult/operator/internal/cluster';
import { toFailure } from '@moult/operator/internal/output';
import { CommandFailed } from '@moult/service';
import { describeResult } from '../command-line/describe-result.js';
import { eventBody } from '../command-line/json-output.js';
import { listServices } from '../command-line/services.js';

/**
 * Opens a cluster of `moult.config.ts` for a program. It uses neither this process's streams nor its signals.
 * `readDefaults` supplies further variables to each command.
 * @throws {ClusterError} if the file does not define the cluster in this environment.
 */
export async function openDefinedCluster(
  options: OpenClusterOptions,
  readDefaults: () => object = () => ({}),
): Promise<ReturnType<typeof createClusterCommands>> {
  const { environment, io = {}, signal } = options;
  const folder = resolve(options.folder ?? '.');
  const variables = commandEnvironment(mergeVariables(options.variables));
  const select = async (scope: 'access' | 'whole', cluster: string | undefined): Promise<ClusterDefinition> =>
    selectCluster(await loadClusters(folder, scope), { cluster, environment });
  const { name } = await select('access', options.name).catch((cause: unknown) => {
    throw toClusterError(cause);
  });
  const cluster = createClusterCommands({
    name,
    environment,
    locate: async (command, [, ...rest]) => {
      const args = [command.name, environment, ...rest, '--cluster', name];
      const invocation = {
        args,
        options: {},
        environment: { ...readDefaults(), ...variables },
        services: listServices(folder),
        folder,
      };
      return locateInProject(invocation, await select(command.scope ?? 'access', name), environment, command);
    },
    openFrontend: (stop, fail) => createFrontend(folder, io, stop, fail),
    describeResult,
    confirm: (question, prompt) => confirm(io, question, prompt.signal),
  });
  const onAborted = (): void => void close();
  const close = (): Promise<void> => {
    signal?.removeEventListener('abort', onAborted);
    return cluster.close();
  };
  signal?.addEventListener('abort', onAborted);
  if (signal?.aborted === true) await close();
  return { ...cluster, close, [Symbol.asyncDispose]: close };
}

/** Converts an error from outside a command. Pure. */
export function toClusterError(cause: unknown): ClusterError {
  const { message, reasons, exitCode } = toFailure(cause);
  return new ClusterError(
    message,
    { reasons, exitCode, next: null, result: { runs: [], reports: [] } },
    { cause },
  );
}

/** Calls a program's listener at once, and passes its exception or rejection to `fail`. */
export function notifyListener(listener: () => unknown, fail: (error: unknown) => void): void {
  Promise.try(listener).catch(fail);
}

/** The variables that together select the AWS credentials. */
const credentialVariables = [
  'AWS_PROFILE',
  'AWS_DEFAULT_PROFILE',
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_CREDENTIAL_EXPIRATION',
];

/**
 * Lays a cluster's variables over the process's. Safety rule: a cluster with credentials of its own inherits none, because the process's
 * profile would take precedence over its access keys, and select another account.
 */
export function mergeVariables(own: OpenClusterOptions['variables'] = {}): NodeJS.ProcessEnv {
  const hasOwn = credentialVariables.some((name) => own[name] !== undefined);
  const cleared = hasOwn ? credentialVariables.map((name) => [name, undefined] as const) : [];
  return { ...process.env, ...Object.fromEntries(cleared), ...own };
}

function createFrontend(
  folder: string,
  io: ClusterIo,
  stop: AbortSignal,
  fail: (error: unknown) => void,
): Frontend {
  // Safety rule: a listener's exception stops the command at its next safe point. Thrown into the run, it could leave a node down.
  const notify = (listener: () => unknown): void => notifyListener(listener, fail);
  const say = (line: string): void => notify(() => io.onMessage?.(terminalLine(line)));
  const screen = new Writable({
    write: (chunk: Buffer, _, done) => {
      for (const line of chunk.toString().trimEnd().split('\n')) say(line);
      done();
    },
  });
  return {
    folder,
    say,
    screen,
    onEvent: (event) => {
      const body = eventBody(event);
      if (body !== null) notify(() => io.onEvent?.(body));
    },
    onResult: () => undefined,
    openInterrupts: () => onAbort(stop),
    // Safety rule: `io.confirm` does not approve nodes, because a program may answer yes to everything. The run pauses instead.
    openPrompt: () => null,
  };
}

/** Passes a confirmation prompt to the program. A cancellation ends the wait for its answer. */
async function confirm(io: ClusterIo, question: string, signal: AbortSignal): Promise<boolean> {
  if (io.confirm === undefined)
    throw CommandFailed.of(
      'confirmation-required',
      1,
      `${question} Confirmation requires the option io.confirm.`,
    );
  signal.throwIfAborted();
  const cancelled = new Promise<false>((done) =>
    signal.addEventListener('abort', () => done(false), { once: true }),
  );
  const answer: unknown = await Promise.race([io.confirm(question), cancelled]);
  signal.throwIfAborted();
  // Only `true` confirms, because a program in plain JavaScript may return any value, such as the text "no".
  return answer === true;
}
