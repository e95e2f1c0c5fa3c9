import { errorMessage } from '@moult/rolling-upgrade';
import { readReplicas } from './read-replicas.js';
import type { ReadBack } from '../traffic/read-back.js';
import { storedValue } from '../workload/script-writer.js';
import { describeExit, type ScriptRunner } from '../workload/scripts.js';

/** Timeout (ms) of one run of `workload.list`, which may start a JVM and read a hundred thousand keys. */
const listMs = 120_000;

/**
 * Reads the rehearsal's keys back with the script `workload.list`, from every member or once from the cluster. It repeats that for a while
 * if an acknowledged key is missing, because a member may lag.
 */
export function listKeys(
  runner: ScriptRunner,
  acknowledged: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<ReadBack> {
  const { scripts, addresses } = runner.inputs;
  const isOwnCopy = scripts.listFrom === 'member';
  const nodes = isOwnCopy ? [...addresses.keys()] : ['the cluster'];
  const copyOf = (node: string): Promise<ReadonlyMap<string, string>> =>
    runList(runner, isOwnCopy ? node : undefined, signal);
  return readReplicas({ nodes, copyOf, factor: nodes.length }, acknowledged);
}

/** Safety rule: a script that fails has listed nothing, whatever it has printed. */
async function runList(
  runner: ScriptRunner,
  node: string | undefined,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const keys = new Map<string, string>();
  const onLine = (line: string): boolean => {
    const isKey = line.startsWith(runner.inputs.prefix);
    if (isKey) keys.set(line, storedValue);
    return isKey;
  };
  const limit = AbortSignal.timeout(listMs);
  const failure = await runner.run('list', { node, onLine, signal: AbortSignal.any([signal, limit]) }).then(
    (ended) => (ended.kind === 'exited' && ended.code === 0 ? null : describeExit(ended)),
    (error: unknown) =>
      limit.aborted
        ? `did not end within ${String(listMs / 1000)} s`
        : `could not run (${errorMessage(error)})`,
  );
  if (failure === null) return keys;
  throw new Error(`workload.list ${failure}; ${runner.describeOutput('list')}`);
}
