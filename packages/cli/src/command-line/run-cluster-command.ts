import {
  journal,
  printJson,
  type Account,
  withAccount,
  runRecordsOf,
  type AdoptedSession,
  checkImage,
  connectAdopted,
  adoptedCluster,
  planAdopted,
  releaseAdopted,
  rollbackAdopted,
  upgradeAdopted,
  controlAdopted,
  statusAdopted,
  imageFor,
  openAdopted,
  policyToPrint,
  policyFor,
  type AdoptedCluster,
  withSavedRoute,
  hintsFor,
} from '@moult/operator';
import type { ClusterCommandName } from './cluster-commands.js';
import { CommandFailed, type ExitCode } from '@moult/service';

/** A command for an adopted cluster, as it was typed. */
export interface ClusterInvocation {
  readonly cluster: string;
  readonly options: Readonly<Record<string, unknown>>;
  /** What stands after the name of the cluster and is no option. */
  readonly operands?: readonly string[];
  /** Everything after `moult`, to the letter. */
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
}

/** What Commander makes of the options. */
interface Options {
  readonly image?: string;
  readonly snapshot?: string;
  readonly serviceVersion?: string;
  readonly writes?: boolean;
  readonly because?: string;
  readonly run?: string;
  readonly follow?: true;
  readonly json?: true;
  readonly deleteSnapshots?: true;
  readonly ui?: true;
  readonly checkImage?: true;
  readonly part?: string;
}

type Does = (
  account: Account,
  cluster: AdoptedCluster,
  options: Options,
  operands: readonly string[],
) => Promise<number>;

/** Work that may replace root volumes. */
const working =
  (does: (work: AdoptedSession, options: Options) => Promise<ExitCode>): Does =>
  async (account, cluster, options) => {
    await using opened = await openAdopted(account, cluster);
    // Awaited: the sessions are closed when this returns.
    return await does(
      { account, cluster, opened, writes: options.writes === false ? 'left' : 'tried' },
      options,
    );
  };

const wish = (kind: 'abort' | 'pause' | 'resume'): Does =>
  working((work, { because = '' }) => controlAdopted(work, { kind, because }));

const readerOf = ({ json }: Options): ((data: unknown) => void) =>
  json === true ? printJson : () => undefined;

const works: Readonly<Record<ClusterCommandName, Does>> = {
  'check-image': async (account, cluster, { image, snapshot }) => {
    if (image === undefined) throw CommandFailed.of('invalid-input', 1, 'Which image? Give --image.');
    return checkImage(account, cluster, await imageFor(account, cluster, image), snapshot);
  },
  plan: (account, cluster, options) => planAdopted(account, cluster, options, readerOf(options)),
  upgrade: working(upgradeAdopted),
  rollback: working((work) => rollbackAdopted(work)),
  connect: (account, cluster, { ui }, command) =>
    connectAdopted(account, cluster, {
      command,
      page: ui === true ? 'shown' : 'left',
      environment: account.environment,
      print: (line) => process.stdout.write(`${line}\n`),
    }),
  status: (account, cluster, options) => statusAdopted(account, cluster, readerOf(options)),
  pause: wish('pause'),
  resume: wish('resume'),
  abort: wish('abort'),
  journal: (account, cluster, options) => journal(account, runRecordsOf(account, cluster), options),
  policy: (account, cluster, { checkImage: isChecked, part }) => {
    printJson(policyToPrint(policyFor(account, cluster, isChecked === true ? 'checked' : 'unchecked'), part));
    return Promise.resolve(0);
  },
  release: (account, cluster, { deleteSnapshots }) =>
    releaseAdopted(account, cluster, deleteSnapshots === true ? 'remove' : 'keep'),
};

/** These change things for minutes, and must not lose their credentials half-way. */
const lasting: ReadonlySet<ClusterCommandName> = new Set(['abort', 'resume', 'rollback', 'upgrade']);

/** Does what was typed after `moult cluster`. Gives the exit code. */
export function runClusterCommand(
  command: ClusterCommandName,
  { cluster, options, operands = [], args, environment }: ClusterInvocation,
): Promise<number> {
  const typed = hintsFor(cluster, { options, args, environment });
  const credentials = lasting.has(command) ? ({ credentials: 'to-last' } as const) : {};
  const interrupts = command === 'connect' ? ({ interrupts: 'unsaid' } as const) : {};
  return withAccount({ options, typed, environment, ...credentials, ...interrupts }, async (account) => {
    const record = await adoptedCluster(account, cluster);
    return works[command](await withSavedRoute(account, cluster), record, options, operands);
  });
}
