import { LocalCloud } from '../cloud.js';
import type { StartOptions } from '../options.js';
import { listRunningClouds } from '../running-clouds.js';
import { announcement } from './announcement.js';
import { machineTable } from './machine-table.js';
import { interrupted } from './interrupted.js';
import type { Terminal } from './program.js';
import { formatCommand } from '../format-command.js';

/** The options of the `up` command. */
export interface UpOptions {
  readonly latency: 'fast' | 'ec2';
  readonly strict?: boolean;
  readonly seed?: number;
  readonly staleReads?: number;
  readonly region: string;
  readonly port: number;
  readonly imageStore?: string;
  readonly throttling?: 'ec2' | 'off';
  readonly baseImages: 'plain' | 'debian-amis';
  readonly accountOf?: string;
  readonly json: boolean;
}

/** The refresh interval of the instance table (ms). */
const refreshIntervalMs = 500;

/** Runs a cloud until interrupted and leaves nothing behind. */
export async function runCloud(options: UpOptions, terminal: Terminal): Promise<void> {
  const interrupt = interrupted(() => {
    const down = formatCommand('down --all', process.env);
    terminal.stderr(`Interrupted twice: stopping now. "${down}" removes the leftover resources.\n`);
    process.exit(130);
  });
  terminal.stderr('Starting; the first start on a host builds the base image, which takes minutes.\n');
  // A Ctrl-C during startup takes effect once startup has finished, so that every created resource is known and removed.
  const cloud = await LocalCloud.start({
    ...startOptions(options),
    tell: (phase) => terminal.stderr(`${phase}\n`),
    ...(await resolveAccountOf(options.accountOf)),
  }).catch((error: unknown) => {
    interrupt.dispose();
    throw error;
  });
  try {
    const { data, words } = announcement(cloud, options.json);
    terminal.stdout(data);
    terminal.stderr(words);
    const stopWatching = watch(cloud, terminal);
    await interrupt.promise;
    stopWatching();
    terminal.stderr('Stopping the cloud.\n');
  } finally {
    await cloud[Symbol.asyncDispose]();
    interrupt.dispose();
  }
  terminal.exit(130);
}

/** Resolves `--account-of` to the running cloud whose account this cloud shares. */
async function resolveAccountOf(cloudId: string | undefined): Promise<Pick<StartOptions, 'accountOf'>> {
  if (cloudId === undefined) return {};
  const accountOf = (await listRunningClouds()).find((cloud) => cloud.cloudId === cloudId);
  if (accountOf === undefined)
    throw new Error(
      `Cloud ${cloudId} is not running; "${formatCommand('list', process.env)}" shows your clouds.`,
    );
  return { accountOf };
}

function startOptions(options: UpOptions): StartOptions {
  const { latency, region, port, baseImages, seed, staleReads, imageStore, throttling } = options;
  return {
    latency,
    strict: options.strict ?? false,
    region,
    port,
    baseImages,
    ...(throttling === undefined ? {} : { throttling }),
    ...(imageStore === undefined ? {} : { imageStore }),
    ...(seed === undefined ? {} : { seed }),
    ...(staleReads === undefined ? {} : { staleReads: staleReads === 0 ? 'off' : { maxMs: staleReads } }),
  };
}

/** Prints the instance table whenever it changes. */
function watch(cloud: LocalCloud, terminal: Terminal): () => void {
  let shown = '';
  const timer = setInterval(() => {
    const table = machineTable(cloud.machines());
    if (table === shown) return;
    shown = table;
    terminal.stderr(`\n${table}`);
  }, refreshIntervalMs);
  return () => clearInterval(timer);
}
