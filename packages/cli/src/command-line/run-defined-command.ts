import { commandEnvironment } from '@moult/aws/internal';
import {
  confirmer,
  type DefinedCluster,
  resolveDefinedCluster,
  type DefinedInvocation,
  loadClusters,
  locateCluster,
  rehearseAdopted,
  selectCluster,
  selectClusters,
  terminalOf,
  accessRequest,
  readPolicyFile,
} from '@moult/operator/internal';
import type { RenewalMode } from '@moult/operator/internal/api';
import {
  chooseScope,
  createClusterCommands,
  processFrontend,
  withAdopted,
  parseBackupCommand,
} from '@moult/operator/internal/cluster';
import { printJson, recordResult, say } from '@moult/operator/internal/errors';
import { findProjectFolder } from '@moult/operator/internal/flags';
import type { DefinedCommandName } from './defined-commands.js';
import { sayError } from './error-report.js';
import { printLogLine, withProcessStreams } from './node-streams.js';
import { parseCount } from './parse-count.js';
import { withProjectDescriptions } from './services.js';

/** The options, as Commander parses them. */
interface Options
  extends
    Partial<
      Record<
        | 'abandon'
        | 'fromSurvivor'
        | 'deleteData'
        | 'dryRun'
        | 'follow'
        | 'images'
        | 'json'
        | 'keepSsh'
        | 'rebuild'
        | 'tty'
        | 'ui'
        | 'yes'
        | RenewalFlag,
        true
      >
    >,
    Partial<
      Record<
        | 'account'
        | 'because'
        | 'cluster'
        | 'days'
        | 'from'
        | 'keepDays'
        | 'out'
        | 'part'
        | 'policy'
        | 'prefix'
        | 'rehearsal'
        | 'run'
        | 'since'
        | 'exclude'
        | 'skipRehearsal',
        string
      >
    > {
  readonly deadline?: Readonly<Record<string, number>>;
  readonly writes?: boolean;
  readonly backup?: boolean;
  readonly acceptDowntime?: readonly string[];
  readonly acceptLoss?: readonly string[];
  readonly removeAgents?: readonly string[];
  readonly format?: readonly string[];
}

type RenewalFlag =
  | 'applicationsReady'
  | 'authority'
  | 'meshCa'
  | 'passwords'
  | 'reread'
  | 'resetLogins'
  | 'rpcTls'
  | 'undo';

/** The flags of `renew-certificates`. The first one that is given counts. */
const renewalModes: readonly (readonly [RenewalFlag, RenewalMode])[] = [
  ['undo', 'undo'],
  ['reread', 'reread'],
  ['rpcTls', 'rpc-tls'],
  ['authority', 'authority'],
  ['meshCa', 'mesh-ca'],
  ['applicationsReady', 'applications-ready'],
  ['passwords', 'passwords'],
  ['resetLogins', 'reset-logins'],
];

/** Selects what `renew-certificates` does. Pure. */
export function selectRenewalMode(options: Partial<Record<RenewalFlag, true | undefined>>): RenewalMode {
  return renewalModes.find(([flag]) => options[flag] === true)?.[1] ?? 'renew';
}

/** Runs a command. If it resolves with a number, that is the exit code; otherwise the exit code is 0. */
type Run = (
  cluster: ReturnType<typeof createClusterCommands>,
  options: Options,
  operands: readonly string[],
) => Promise<unknown>;

/** Prints a result if `--json` is given, and otherwise records it for `--events`. */
function show({ json }: Options, result: unknown): void {
  (json === true ? printJson : recordResult)(result);
}

const commands: Readonly<Record<DefinedCommandName, Run>> = {
  plan: async (cluster, options) => {
    const { hasChanges, basis: _, ...document } = await cluster.plan(options);
    show(options, document);
    return hasChanges ? 2 : 0;
  },
  apply: (cluster, options, [saved]) => cluster.apply(saved, options),
  rollback: (cluster, options) => cluster.rollback(options),
  finalize: (cluster, { backup }) => cluster.finalize({ backup }),
  repair: (cluster, options) => cluster.repair(options),
  replace: (cluster, options, nodes) => cluster.replace(nodes, options),
  switchover: async (cluster, options, [node]) => recordResult(await cluster.switchover(node, options)),
  pause: (cluster, { because = '' }) => cluster.pause(because),
  resume: (cluster, { because = '', deadline, ...options }) =>
    cluster.resume(because, { ...options, deadlinesMs: deadline }),
  abort: (cluster, { because = '', ...options }) => cluster.abort(because, options),
  status: async (cluster, options) => {
    const { nodes: _nodes, next: _next, ...document } = await cluster.status();
    show(options, document);
  },
  journal: (cluster, options) => cluster.printJournal(options),
  logs: (cluster, options, [node]) => cluster.logs(printLogLine, { ...options, node }),
  ssh: (cluster, options, [node = '', ...words]) =>
    withProcessStreams(words, options, (command, streams) => cluster.ssh(node, command, streams)),
  outputs: async (cluster, options) => show(options, await cluster.outputs()),
  connect: (cluster, { ui }, command) =>
    cluster.runInTunnel({
      command,
      page: ui === true ? 'shown' : 'left',
      print: (line) => process.stdout.write(`${line}\n`),
    }),
  access: async (cluster, options, words) => {
    const request = accessRequest(words, { ...options, policy: await readPolicyFile(options.policy) });
    return cluster.manageAccess(request, options.json && printJson);
  },
  'renew-certificates': (cluster, options) => cluster.renewCertificates(selectRenewalMode(options), options),
  backup: async (cluster, options, operands) => {
    const request = parseBackupCommand(operands, options.keepDays, options.keepSsh);
    if (request.does === 'delete') await cluster.deleteBackup(request.id);
    else show(options, await (request.does === 'list' ? cluster.listBackups() : cluster.backup(request)));
  },
  restore: (cluster, options, [id]) => {
    if (options.abandon === true) return cluster.abandonRestore();
    return options.fromSurvivor === true ? cluster.restoreFromSurvivor(id) : cluster.restore(id, options);
  },
  destroy: (cluster, options) => cluster.destroy(options),
  sweep: async (cluster, options) => show(options, await cluster.sweep(options)),
  preflight: async (cluster, options) => {
    const findings = await cluster.preflight();
    show(options, findings);
    return findings.some(({ state }) => state === 'refused') ? 4 : 0;
  },
  policy: async (cluster, { account, part, images }) =>
    printJson(await cluster.policy({ account, images, part: parseCount('--part', part) })),
};

/** Runs a command for the clusters of the working folder. The first operand is the environment. Returns the exit code. */
export async function runDefinedCommand(
  name: DefinedCommandName,
  given: Omit<DefinedInvocation, 'folder'>,
  [environment = '', ...operands]: readonly string[],
): Promise<number> {
  const folder = findProjectFolder();
  const services =
    folder === process.cwd() ? given.services : withProjectDescriptions(given.services, folder);
  const invocation = { ...given, services, environment: commandEnvironment(given.environment), folder };
  const options: Options = invocation.options;
  const all = await loadClusters(invocation.folder, chooseScope(name));
  const selection = { cluster: options.cluster, environment };
  const coversAll =
    ['plan', 'status'].includes(name) && options.out === undefined && options.json === undefined;
  const chosen = coversAll ? selectClusters(all, selection) : [selectCluster(all, selection)];
  const codes: number[] = [];
  for (const written of chosen) {
    if (chosen.length > 1) say(`── ${written.name}`);
    const cluster = createClusterCommands({
      name: written.name,
      environment,
      load: (scope) =>
        (scope === 'whole' ? resolveDefinedCluster : locateCluster)(invocation, written, environment),
      openFrontend: processFrontend,
      confirm: (question, { next, signal }) =>
        confirmer({ yes: options.yes === true, next }, terminalOf(signal))(question),
    });
    const code = await (async () => commands[name](cluster, options, operands))().catch(sayError);
    if (code === 130) return code;
    codes.push(typeof code === 'number' ? code : 0);
  }
  // With several clusters, the exit code of a failure takes precedence over 2, which means pending changes.
  return codes.find((code) => code !== 0 && code !== 2) ?? Math.max(...codes);
}

/** Checks the image of an adopted cluster in place of a rehearsal. `copy` is a second path for the rehearsal record. */
export function rehearseAdoptedCluster(cluster: DefinedCluster, copy?: string): Promise<number> {
  return withAdopted(
    { name: 'rehearse', cluster, frontend: processFrontend() },
    ({ account, cluster: record }) => rehearseAdopted(cluster, { account, record }, copy),
  );
}
