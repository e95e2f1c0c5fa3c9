import {
  printJournal,
  printJson,
  type Account,
  withAccount,
  runRecordsOf,
  type ManagedCluster,
  checkImage,
  confirmer,
  connectAdopted,
  finalizeCluster,
  terminalOf,
  readAdoptedCluster,
  planCluster,
  refuseUnrehearsedUpgrade,
  releaseAdopted,
  rollBackCluster,
  switchOverAdopted,
  upgradeCluster,
  controlRun,
  printClusterStatus,
  chooseAdoptedImage,
  policyToPrint,
  buildAdoptedPolicy,
  type AdoptedCluster,
  withDefinedChecks,
  withSavedRoute,
  hintsFor,
} from '@moult/operator/internal';
import {
  createAdoptedAccess,
  readLogs,
  runOnNode,
  withManagedAdopted,
  findStartTraits,
} from '@moult/operator/internal/cluster';
import { recordResult } from '@moult/operator/internal/errors';
import { findProjectFolder } from '@moult/operator/internal/flags';
import type { ClusterCommandName, MoultInvocation } from './cluster-commands.js';
import { printLogLine, withProcessStreams } from './node-streams.js';
import { parseCount } from './parse-count.js';
import { CommandFailed, type ExitCode } from '@moult/service';

/** The invocation of a command for an adopted cluster. */
export interface ClusterInvocation extends MoultInvocation {
  readonly cluster: string;
  readonly options: Readonly<Record<string, unknown>>;
  /** The operands after the cluster's name. */
  readonly operands?: readonly string[];
}

/** The options, as Commander parses them. */
interface Options {
  readonly image?: string;
  readonly snapshot?: string;
  readonly serviceVersion?: string;
  readonly writes?: boolean;
  readonly acceptDowntime?: readonly string[];
  readonly acceptLoss?: readonly string[];
  readonly because?: string;
  readonly deadline?: Readonly<Record<string, number>>;
  readonly run?: string;
  readonly follow?: true;
  readonly json?: true;
  readonly deleteSnapshots?: true;
  readonly since?: string;
  readonly exclude?: string;
  readonly tty?: true;
  readonly ui?: true;
  readonly checkImage?: true;
  readonly part?: string;
  readonly yes?: true;
}

type Does = (
  account: Account,
  cluster: AdoptedCluster,
  options: Options,
  operands: readonly string[],
) => Promise<number>;

/** Wraps a command that needs only the `ManagedCluster` interface. */
const managed =
  (command: (cluster: ManagedCluster, options: Options) => Promise<ExitCode>): Does =>
  (account, cluster, options) =>
    withManagedAdopted({ account, cluster }, options, (one) => command(one, options));

const control = (kind: 'abort' | 'pause' | 'resume'): Does =>
  managed((cluster, { because = '', deadline }) =>
    controlRun(cluster, { kind, because, deadlinesMs: deadline }),
  );

const createResultPrinter = ({ json }: Options): ((data: unknown) => void) =>
  json === true ? printJson : () => undefined;

const createPrompt = ({ hints, interrupts }: Account, { yes }: Options): ReturnType<typeof confirmer> =>
  confirmer({ yes: yes === true, next: `${hints.again} --yes` }, terminalOf(interrupts.first));

/** The implementation of each command. */
const adoptedWorks: Readonly<Record<ClusterCommandName, Does>> = {
  'check-image': async (account, cluster, { image, snapshot }) => {
    if (image === undefined) throw CommandFailed.of('invalid-input', 1, 'The option --image is required.');
    return checkImage(account, cluster, await chooseAdoptedImage(account, cluster, image), snapshot);
  },
  plan: managed((cluster, options) => planCluster(cluster, createResultPrinter(options))),
  upgrade: (account, cluster, options) =>
    withManagedAdopted({ account, cluster }, options, async (one) => {
      const { id, region, environment } = account;
      await refuseUnrehearsedUpgrade(
        { name: cluster.name, account: id, region, image: options.image, managed: one },
        { args: [], options: { ...options }, environment, folder: findProjectFolder() },
      );
      return upgradeCluster(one);
    }),
  rollback: managed((cluster) => rollBackCluster(cluster)),
  finalize: (account, cluster, options) =>
    withManagedAdopted({ account, cluster }, options, (one) =>
      finalizeCluster(one, createPrompt(account, options)),
    ),
  switchover: (account, cluster, options, [node]) =>
    switchOverAdopted(
      { account, cluster },
      { node, acceptLoss: options.acceptLoss, confirm: createPrompt(account, options), answer: recordResult },
    ),
  connect: (account, cluster, { ui }, command) =>
    connectAdopted(account, cluster, {
      command,
      page: ui === true ? 'shown' : 'left',
      environment: account.environment,
      print: (line) => process.stdout.write(`${line}\n`),
    }),
  logs: (account, cluster, options, [node]) =>
    readLogs(createAdoptedAccess({ account, cluster }), printLogLine, { ...options, node }),
  ssh: (account, cluster, options, [node = '', ...words]) =>
    withProcessStreams(words, options, (command, streams) =>
      runOnNode(createAdoptedAccess({ account, cluster }), node, command, streams),
    ),
  status: managed((cluster, options) => printClusterStatus(cluster, createResultPrinter(options))),
  pause: control('pause'),
  resume: control('resume'),
  abort: control('abort'),
  journal: (account, cluster, options) => printJournal(account, runRecordsOf(account, cluster), options),
  policy: async (account, cluster, { checkImage: isChecked, part: text }) => {
    const part = parseCount('--part', text);
    printJson(
      policyToPrint(
        await buildAdoptedPolicy(account, cluster, isChecked === true ? 'checked' : 'unchecked'),
        part,
      ),
    );
    return 0;
  },
  release: (account, cluster, { deleteSnapshots }) =>
    releaseAdopted(account, cluster, deleteSnapshots === true ? 'remove' : 'keep'),
};

/** Runs a subcommand of `moult cluster` and returns its exit code. */
export function runClusterCommand(
  command: ClusterCommandName,
  { cluster, options, operands = [], args, environment, services }: ClusterInvocation,
): Promise<number> {
  const hints = hintsFor(cluster, { options, args, environment });
  return withAccount(
    { options, hints, environment, services, ...findStartTraits(command) },
    async (account) => {
      const record = await readAdoptedCluster(account, cluster);
      const routed = await withSavedRoute(account, cluster);
      const checked = await withDefinedChecks(routed, cluster, process.cwd()).catch((error: unknown) => {
        // An invalid moult.config.ts fails only `plan` and `upgrade`, so that it cannot block a rollback. A run that is resumed without its
        // configured checks pauses between nodes.
        if (command === 'plan' || command === 'upgrade') throw error;
        return routed;
      });
      return adoptedWorks[command](checked, record, options, operands);
    },
  );
}
