import { processClock } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { Answer, ClientCredentials, WorkloadScripts } from '@moult/service';
import { listCopies } from '../cluster/list-keys.js';
import { RunningScript } from '../workload/running-script.js';
import { describeExit, type ScriptInputs, ScriptRunner, type Shell } from '../workload/scripts.js';
import type { ApplicationClient, DrillClients } from './ports.js';

/** The time (ms) for a script to start and write one key. With a revoked login, it may retry until then. */
const loginMs = 30_000;

/** Creates the clients of a described service, which are the scripts of its workload. */
export function createScriptClients(
  inputs: Omit<ScriptInputs, 'credentials'>,
  connect: () => Promise<Shell>,
  signal: AbortSignal,
): DrillClients {
  let folders = 0;
  const install = async (credentials: ClientCredentials): Promise<ScriptRunner> => {
    folders += 1;
    const runner = new ScriptRunner({ ...inputs, credentials, folder: `moult-drill-${folders}` }, connect);
    await runner.install();
    return runner;
  };
  return {
    prefix: inputs.prefix,
    omissions: listOmissions(inputs.scripts),
    connect: async (files) => startScripts(await install(files)),
    tryLogin: async (files, key) => [await writeOnce(await install(files), key)],
    readCopies: async (files) => {
      const { nodes, factor, copyOf } = listCopies(await install(files), signal);
      const copies = nodes.map(async (node) => [node, new Set((await copyOf(node)).keys())] as const);
      return { factor, keysByReplica: new Map(await Promise.all(copies)) };
    },
  };
}

function listOmissions({ delete: remove, listFrom }: WorkloadScripts): DrillClients['omissions'] {
  return [
    ...(remove === undefined ? [{ name: 'delete keys', because: 'the workload has no delete' }] : []),
    ...(listFrom === 'cluster'
      ? [{ name: 'read each replica', because: "the workload lists only the cluster's keys" }]
      : []),
  ];
}

function startScripts(runner: ScriptRunner): ApplicationClient {
  const put = startScript(runner, 'write');
  const remove = runner.inputs.scripts.delete === undefined ? undefined : startScript(runner, 'delete');
  return {
    put: put.send,
    delete: remove?.send,
    describe: () => [put, remove].flatMap((one) => one?.script.describe() ?? []).join('; '),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([put.script.stop(), remove?.script.stop()]);
    },
  };
}

/** A request stays pending until its acknowledgement, however late that comes. */
function startScript(
  runner: ScriptRunner,
  name: 'delete' | 'write',
): { readonly script: RunningScript; readonly send: ApplicationClient['put'] } {
  const pending = new Map<string, (answer: Answer<null>) => void>();
  const onAcknowledged = (key: string): boolean => {
    pending.get(key)?.({ kind: 'ok', result: null });
    return pending.delete(key);
  };
  const script = new RunningScript(name, { runner, clock: processClock, onAcknowledged });
  const send = (key: string): Promise<Answer<null>> =>
    new Promise((resolve) => {
      pending.set(key, resolve);
      script.send(key);
    });
  return { script, send };
}

async function writeOnce(runner: ScriptRunner, key: string): Promise<Answer<null>> {
  const acknowledged = new AbortController();
  const onLine = (line: string): boolean => {
    if (line === `ok ${key}`) acknowledged.abort();
    return acknowledged.signal.aborted;
  };
  const signal = AbortSignal.any([acknowledged.signal, AbortSignal.timeout(loginMs)]);
  const ending = await runner
    .run('write', { input: `${key}\n`, onLine, signal })
    .then(describeExit, (error: unknown) => `did not end (${errorMessage(error)})`);
  if (acknowledged.signal.aborted) return { kind: 'ok', result: null };
  return { kind: 'unknown', because: `workload.write ${ending}; ${runner.describeOutput('write')}` };
}
