import type { ReadBack } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type Copies, readReplicas } from './read-replicas.js';
import { storedValue } from '../workload/script-writer.js';
import { describeExit, type ScriptRun, type ScriptRunner } from '../workload/scripts.js';

/** Timeout (ms) of one run of `workload.list`, which may start a JVM and read a hundred thousand keys. */
const listMs = 120_000;

/**
 * The limits of one run's output, whose keys are kept in memory. The longest rehearsal writes 576,000 keys of 22 characters, and some
 * clients print an empty line after each.
 */
const limits = { keys: 600_000, lines: 1_200_000, mebibytes: 32 };

const lineFeed = 0x0a;

/**
 * Reads the rehearsal's keys back with the script `workload.list`, from every member or once from the cluster. It repeats that for a while
 * if an acknowledged key is missing, because a member may lag.
 */
export function listKeys(
  runner: ScriptRunner,
  acknowledged: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<ReadBack> {
  return readReplicas(listCopies(runner, signal), acknowledged);
}

/** The copies that the script `workload.list` can read: that of each member, or only the cluster's. */
export function listCopies(runner: ScriptRunner, signal: AbortSignal): Copies {
  const { scripts, addresses } = runner.inputs;
  const isOwnCopy = scripts.listFrom === 'member';
  const nodes = isOwnCopy ? [...addresses.keys()] : ['the cluster'];
  const copyOf = (node: string): Promise<ReadonlyMap<string, string>> =>
    runList(runner, isOwnCopy ? node : undefined, signal);
  return { nodes, copyOf, factor: nodes.length };
}

/** Safety rule: a script that fails has listed nothing, whatever it has printed. */
async function runList(
  runner: ScriptRunner,
  node: string | undefined,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const listing = new Listing(runner.inputs.prefix);
  const limit = AbortSignal.timeout(listMs);
  const run: ScriptRun = {
    node,
    onLine: (line) => listing.addLine(line),
    onOutput: (bytes) => listing.countOutput(bytes),
    signal: AbortSignal.any([signal, limit, listing.signal]),
  };
  const ending = await runner.run('list', run).then(
    (ended) => (ended.kind === 'exited' && ended.code === 0 ? null : describeExit(ended)),
    (error: unknown) =>
      limit.aborted
        ? `did not end within ${String(listMs / 1000)} s`
        : `could not run (${errorMessage(error)})`,
  );
  const failure = listing.signal.aborted ? errorMessage(listing.signal.reason) : ending;
  if (failure === null) return new Map(listing.keys.map((key) => [key, storedValue]));
  throw new Error(`workload.list ${failure}; ${runner.describeOutput('list')}`);
}

/** Collects the keys that a script prints. Its signal aborts once the output exceeds a limit. */
class Listing {
  readonly keys: string[] = [];
  readonly #excess = new AbortController();
  readonly signal = this.#excess.signal;
  readonly #prefix: string;
  #lines = 0;
  #bytes = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Returns whether the line is a key. */
  addLine(line: string): boolean {
    if (!line.startsWith(this.#prefix)) return false;
    this.keys.push(line);
    if (this.keys.length > limits.keys) this.#refuse(limits.keys, 'keys');
    return true;
  }

  countOutput(bytes: Uint8Array): void {
    this.#bytes += bytes.length;
    for (let at = bytes.indexOf(lineFeed); at >= 0; at = bytes.indexOf(lineFeed, at + 1)) this.#lines += 1;
    if (this.#bytes > limits.mebibytes * 1024 * 1024) this.#refuse(limits.mebibytes, 'MiB');
    if (this.#lines > limits.lines) this.#refuse(limits.lines, 'lines');
  }

  #refuse(limit: number, unit: string): void {
    if (this.signal.aborted) return;
    this.#excess.abort(new Error(`printed more than ${limit.toLocaleString('en')} ${unit}`));
  }
}
