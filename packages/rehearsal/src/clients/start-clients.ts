import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { text } from 'node:stream/consumers';
import type { ObservedLoad } from '@moult/report/internal';
import { CommandFailed } from '@moult/service';
import { sourcesEnvironment } from '../cloud/started-with.js';
import { nodeArgumentsFor, workspace } from '../cloud/workspace.js';
import { firstBatchMs } from '../load/paced-load.js';
import { noLiveStatus, type LiveStatus } from '../watch/live-status.js';
import { firstWriteMs } from '../workload/script-writer.js';
import type { ClientsOrder, FromClients, LoadOrder, ToClients, ClientsResult } from './messages.js';

/** Returns the prefix of the keys that the clients write, nested under the rehearsal's key prefix. Pure. */
export function trafficKeyPrefix(prefix: string): string {
  return `${prefix}traffic/`;
}

/** The running clients and quorum sampler, in a separate process. Disposal kills the process. */
export interface RunningClients extends Disposable {
  /** The clients' most recently reported status. */
  readonly live: () => LiveStatus;
  /** Tells the clients which members are not being replaced. */
  readonly inPlace: (nodes: readonly string[]) => void;
  /** Maps containers to nodes, so that their CPU waits can be measured. */
  readonly machines: (containers: ReadonlyMap<string, string>) => void;
  /** Stops the traffic and returns the results. Rejects if the process has already exited. */
  readonly stop: () => Promise<ClientsResult>;
}

/** Timeout for starting and for stopping (ms). Loading the sources takes seconds on a busy host. */
const timeoutMs = 60_000;

/** The clients' process, waiting for its instructions. Disposal kills it. */
export interface ClientsProcess extends Disposable {
  readonly child: ChildProcess;
  /** Rejects with the end of the process's standard error when it exits. */
  readonly died: Promise<never>;
}

/** Starts the process of the clients, or of the heavy load. It takes seconds to load, in which the caller can do other work. */
export function forkClients(program: 'clients' | 'load' = 'clients'): ClientsProcess {
  const { file, execArgv } = nodeArgumentsFor(`packages/rehearsal/src/${program}/main`);
  const child = fork(file, {
    cwd: workspace,
    env: sourcesEnvironment(process.env),
    execArgv: [...execArgv],
    // Start the child process in its own session, so that Ctrl-C reaches only the parent, and the scheduler may give the child its own CPU
    // share.
    detached: true,
    // Structured cloning, so that messages can contain maps.
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  return { child, died: rejectOnExit(child, program), [Symbol.dispose]: () => void child.kill('SIGKILL') };
}

/**
 * Starts the clients in a separate process, so that the engine and the local cloud cannot block their event loop. Resolves once they are
 * running; rejects if they cannot start.
 */
export async function startClients(
  order: ClientsOrder,
  { child, died, ...sent }: ClientsProcess = forkClients(),
): Promise<RunningClients> {
  let live = noLiveStatus;
  child.on('message', (message: FromClients) => {
    if (message.kind === 'pulse') ({ live } = message);
  });
  try {
    tell(child, { kind: 'begin', order });
    await Promise.race([hear(child, 'begun', timeoutMs + firstWriteMs), died]);
  } catch (error) {
    sent[Symbol.dispose]();
    throw error;
  }
  return {
    ...sent,
    live: () => live,
    inPlace: (nodes) => tell(child, { kind: 'in-place', nodes }),
    machines: (containers) => tell(child, { kind: 'machines', containers }),
    stop: async () => {
      tell(child, { kind: 'stop' });
      const { watched } = await Promise.race([hear(child, 'ended', timeoutMs), died]);
      return watched;
    },
  };
}

/**
 * Starts the heavy load in its process, and resolves at its first acknowledged write, to the function that stops it. The load has a process
 * of its own, because it would delay the clients or the engine.
 */
export async function beginLoad(
  order: LoadOrder,
  { child, died }: ClientsProcess,
): Promise<() => Promise<ObservedLoad>> {
  tell(child, { kind: 'begin-load', order });
  await Promise.race([hear(child, 'begun', timeoutMs + firstBatchMs), died]);
  return async () => {
    tell(child, { kind: 'stop' });
    return (await Promise.race([hear(child, 'load-ended', timeoutMs), died])).load;
  };
}

/** The next message of a kind. Rejects if it does not come in time (ms), or if the workload fails. */
async function hear<Kind extends FromClients['kind']>(
  child: ChildProcess,
  kind: Kind,
  limitMs: number,
): Promise<Extract<FromClients, { readonly kind: Kind }>> {
  try {
    const messages = on(child, 'message', { signal: AbortSignal.timeout(limitMs) });
    for await (const [message] of messages as AsyncIterable<[FromClients]>) {
      if (message.kind === kind) return message as Extract<FromClients, { readonly kind: Kind }>;
      if (message.kind === 'workload-failed') throw CommandFailed.of('workload-failed', 1, message.because);
    }
    throw new Error('the clients sent no further message');
  } catch (cause) {
    if (cause instanceof CommandFailed) throw cause;
    throw new Error(`the clients did not report "${kind}" within ${String(limitMs / 1000)} s`, { cause });
  }
}

/** Rejects with the end of a process's standard error when it exits. */
function rejectOnExit(child: ChildProcess, program: string): Promise<never> {
  const words = child.stderr === null ? Promise.resolve('') : text(child.stderr);
  const died = new Promise<never>((_, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      const how = `the process of the ${program} exited (${String(code ?? signal)})`;
      void words.then((said) => reject(new Error(`${how}: ${said.trim().split('\n').slice(-6).join(' ')}`)));
    });
  });
  // Avoids an unhandled rejection. A later caller still gets the error.
  died.catch(() => undefined);
  return died;
}

function tell(child: ChildProcess, message: ToClients): void {
  // A message to an exited process is dropped. The caller learns of the exit when it waits for the reply.
  if (child.connected) child.send(message);
}
