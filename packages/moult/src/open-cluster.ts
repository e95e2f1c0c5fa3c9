import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import { cleanValue } from '@moult/service/internal';
import {
  mergeVariables,
  notifyListener,
  openDefinedCluster,
  toClusterError,
} from '@moult/cli/internal/cluster';
import {
  type Cluster,
  ClusterError,
  type OpenClusterOptions,
  type RehearseOptions,
} from '@moult/operator/internal/api';
import { noOutcome } from '@moult/operator/internal/output';
import { outcomeFileVariable, readOutcomeFile, type SavedOutcome } from '@moult/cli/internal/output';

/** Opens a cluster with all of its commands. */
export async function openCluster(options: OpenClusterOptions): Promise<Cluster> {
  const folder = resolve(options.folder ?? '.');
  const variables = mergeVariables(options.variables);
  // Each command reads the paths again, because `rehearse` may have installed Terraform since.
  const cluster = await openDefinedCluster({ ...options, folder, variables }, () =>
    readFoundTools(folder, cleanValue(variables['MOULT_HOME'] ?? '')),
  );
  const place = { ...options, folder, variables, name: cluster.name };
  return {
    ...cluster,
    rehearse: (wanted = {}) => cluster.track(wanted, (signal) => rehearse(place, wanted, signal)),
  };
}

/** Reads the paths that a rehearsal saved after installing Terraform or finding a provider mirror. */
function readFoundTools(folder: string, home: string): object {
  const found = resolve(folder, home === '' ? '.moult' : home, 'found.env');
  return existsSync(found) ? parseEnv(readFileSync(found, 'utf8')) : {};
}

type Place = OpenClusterOptions & Required<Pick<OpenClusterOptions, 'folder' | 'name' | 'variables'>>;

/** Runs `moult rehearse`. A cancellation interrupts it as Ctrl-C does, so that it removes its resources. */
async function rehearse(
  place: Place,
  { from, scenario, load, record, hooks = false }: RehearseOptions,
  signal: AbortSignal,
): Promise<void> {
  const flags = Object.entries({
    cluster: place.name,
    from,
    scenario,
    load,
    record: record && resolve(record),
  }).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`]));
  const args = ['rehearse', place.environment, ...flags, ...(hooks ? ['--hooks'] : [])];
  const temporary = await mkdtemp(join(tmpdir(), 'moult-outcome-'));
  try {
    const file = join(temporary, 'outcome.json');
    // The file is created here, so that it stays readable if the child writes it as root.
    await writeFile(file, '');
    const variables = { ...place.variables, [outcomeFileVariable]: file };
    const code = await runMoult({ ...place, variables }, args, signal);
    if (code !== 0) throw createFailure(code, await readOutcomeFile(file));
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

/** Runs the `moult` command, passes its messages to `io`, and returns its exit code. */
async function runMoult(
  { folder, variables, io }: Place,
  args: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  if (signal.aborted)
    throw createFailure(130, {
      reasons: ['interrupted'],
      message: 'rehearse was cancelled before it began.',
      next: null,
      report: null,
    });
  const child = spawn(process.execPath, [findMain(), ...args], {
    cwd: folder,
    env: variables,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const interrupt = (): void => void child.kill('SIGINT');
  signal.addEventListener('abort', interrupt);
  const thrown: unknown[] = [];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => {
      // An exception would be uncaught here, and leave the rehearsal's resources behind.
      notifyListener(
        () => io?.onMessage?.(line),
        (error) => {
          if (thrown.push(error) === 1) interrupt();
        },
      );
    });
  const [code] = (await once(child, 'close')) as [number | null];
  signal.removeEventListener('abort', interrupt);
  if (thrown.length > 0) throw toClusterError(thrown[0]);
  return code ?? 130;
}

function createFailure(exitCode: number, outcome: SavedOutcome | null): ClusterError {
  const { reasons, message, next, report } = outcome ?? { ...noOutcome, next: null, report: null };
  // A rehearsal that was judged has neither a message nor a reason code; its report has the causes.
  const verdict = `The rehearsal did not pass.${report === null ? '' : ` report: ${report}`}`;
  return new ClusterError(message ?? verdict, {
    reasons,
    exitCode,
    next: next === null ? null : { command: null, args: [], text: next },
    result: { runs: [], reports: [] },
  });
}

/** The bundled `moult` command: at the root of the installed package, or in `dist` of a checkout. */
function findMain(): string {
  const installed = fileURLToPath(new URL('../../../main.js', import.meta.url));
  return existsSync(installed) ? installed : fileURLToPath(new URL('../dist/main.js', import.meta.url));
}
