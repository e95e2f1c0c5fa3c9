import { abortCommand } from './abort/index.js';
import { accessCommand } from './access/index.js';
import type { Cluster, CommandOptions } from './api.js';
import { applyCommand } from './apply/index.js';
import { backupCommand } from './backup/index.js';
import type { BackupList } from './backup/run.js';
import { buildCommand } from './build/index.js';
import type { Command } from './command.js';
import { connectCommand } from './connect/index.js';
import { destroyCommand } from './destroy/index.js';
import { type Caller, execute, type Execution } from './execute.js';
import { finalizeCommand } from './finalize/index.js';
import { journalCommand } from './journal/index.js';
import { logsCommand } from './logs/index.js';
import { outputsCommand } from './outputs/index.js';
import { pauseCommand } from './pause/index.js';
import { planCommand } from './plan/index.js';
import { policyCommand } from './policy/index.js';
import { preflightCommand } from './preflight/index.js';
import { renewalModes, renewCertificatesCommand } from './renew-certificates/index.js';
import { repairCommand } from './repair/index.js';
import { replaceCommand } from './replace/index.js';
import { restartCommand } from './restart/index.js';
import { restoreCommand } from './restore/index.js';
import type {
  AccessGrant,
  BuiltImage,
  ChangeResult,
  ClusterBackup,
  ClusterPlan,
  IssuedAccess,
} from './results.js';
import { resumeCommand } from './resume/index.js';
import { rollbackCommand } from './rollback/index.js';
import { sshCommand } from './ssh/index.js';
import { statusCommand } from './status/index.js';
import { sweepCommand } from './sweep/index.js';
import { switchoverCommand } from './switchover/index.js';

/** The commands of a defined cluster. */
export interface ClusterCommands extends Omit<Cluster, 'rehearse'> {
  /** Runs a command that is implemented elsewhere, so that `close` stops it and waits for it too. */
  track<Value>(options: CommandOptions, work: (signal: AbortSignal) => Promise<Value>): Promise<Value>;
}

/** The caller of a defined cluster's commands. */
export type ClusterCaller = Caller & Pick<Cluster, 'environment' | 'name'>;

/** Executes a command, which the request's signal and `close` stop. */
type Run = <Request extends object, Result>(
  command: Command<Request, Result>,
  request: NoInfer<Request> & CommandOptions,
) => Promise<Execution<Result>>;

/** Creates the commands of one cluster in one environment. It opens nothing: each command connects, and disconnects again. */
export function createClusterCommands(caller: ClusterCaller): ClusterCommands {
  const closed = new AbortController();
  const running = new Set<Promise<unknown>>();
  const track: ClusterCommands['track'] = async ({ signal }, work) => {
    const started = work(AbortSignal.any([closed.signal, ...(signal === undefined ? [] : [signal])]));
    running.add(started);
    return await started.finally(() => running.delete(started));
  };
  const close = async (): Promise<void> => {
    closed.abort();
    await Promise.allSettled(running);
  };
  const run: Run = (command, request) =>
    track(request, (signal) => execute(command, request, caller, signal));
  return {
    name: caller.name,
    environment: caller.environment,
    ...createChangeMethods(run),
    ...createReadMethods(run),
    ...createDataMethods(run),
    track,
    close,
    [Symbol.asyncDispose]: close,
  };
}

const selectResult = <Result>({ result }: Execution<Result>): Result => result;
const selectNothing = (): void => undefined;
const selectChanges = ({ changes }: Execution<unknown>): ChangeResult => changes;

function createChangeMethods(run: Run) {
  return {
    build: async (options = {}) =>
      ((await run(buildCommand, options)).changes['images'] ?? []) as BuiltImage[],
    plan: async (options = {}) => {
      const { document, ...plan } = (await run(planCommand, options)).result;
      return { ...document, ...plan } as ClusterPlan;
    },
    apply: (plan, options) =>
      run(applyCommand, { ...options, saved: typeof plan === 'object' ? plan.basis : plan }).then(
        selectChanges,
      ),
    rollback: (options = {}) => run(rollbackCommand, options).then(selectChanges),
    finalize: (options = {}) => run(finalizeCommand, options).then(selectResult),
    repair: (options = {}) => run(repairCommand, options).then(selectChanges),
    replace: (nodes, options) => run(replaceCommand, { ...options, nodes }).then(selectChanges),
    restart: (nodes, options) => run(restartCommand, { ...options, nodes }).then(selectChanges),
    switchover: (node, options) => run(switchoverCommand, { ...options, node }).then(selectResult),
    renewCertificates: (mode, options) => {
      const flags = Object.fromEntries(renewalModes.map(([flag, its]) => [flag, its === mode]));
      return run(renewCertificatesCommand, { ...options, ...flags }).then(selectChanges);
    },
    pause: (because, options) => run(pauseCommand, { ...options, because }).then(selectResult),
    resume: (because, options) =>
      run(resumeCommand, { ...options, because, deadline: options?.deadlinesMs }).then(selectChanges),
    abort: (because, options) => run(abortCommand, { ...options, because }).then(selectChanges),
    destroy: (options = {}) => run(destroyCommand, options).then(selectResult),
  } satisfies Partial<Cluster>;
}

function createReadMethods(run: Run) {
  return {
    status: (options = {}) => run(statusCommand, options).then(({ result, next }) => ({ ...result, next })),
    outputs: (options = {}) => run(outputsCommand, options).then(selectResult),
    journal: (options = {}) => run(journalCommand, options).then(selectResult),
    logs: (onLine, options) => run(logsCommand, { ...options, onLine }).then(selectResult),
    ssh: (node, command, options) =>
      run(sshCommand, { ...options, words: command === undefined ? [node] : [node, command] }).then(
        selectResult,
      ),
    connect: async (use, options) => {
      // The function's outcome is passed on unchanged, so that its own errors do not become a `ClusterError`.
      let outcome: ReturnType<typeof use> | undefined;
      await run(connectCommand, {
        ...options,
        use: async (variables, signal) => {
          outcome = Promise.try(use, variables, signal);
          await Promise.allSettled([outcome]);
        },
      });
      return outcome ?? Promise.reject(new Error('The tunnel was closed before it was used.'));
    },
    preflight: (options = {}) => run(preflightCommand, options).then(selectResult),
    policy: (options = {}) => run(policyCommand, options).then(selectResult),
  } satisfies Partial<Cluster>;
}

function createDataMethods(run: Run) {
  return {
    issueAccess: async (name, options) =>
      (await run(accessCommand, { ...options, what: ['issue', name], delivery: 'result' }))
        .result as IssuedAccess,
    listAccess: async (options) =>
      (await run(accessCommand, { ...options, what: ['list'] })).result as AccessGrant[],
    revokeAccess: (name, options) =>
      run(accessCommand, { ...options, what: ['end', name] }).then(selectNothing),
    enableAuthentication: (options) =>
      run(accessCommand, { ...options, what: ['enable'] }).then(selectNothing),
    backup: async (options = {}) => (await run(backupCommand, options)).result as ClusterBackup,
    listBackups: async (options) =>
      ((await run(backupCommand, { ...options, what: ['list'] })).result as BackupList).backups,
    deleteBackup: (id, options) =>
      run(backupCommand, { ...options, what: ['delete', id] }).then(selectNothing),
    restore: (id, options) => run(restoreCommand, { ...options, id }).then(selectResult),
    restoreFromSurvivor: (id, options) =>
      run(restoreCommand, { ...options, id, fromSurvivor: true }).then(selectResult),
    abandonRestore: (options) => run(restoreCommand, { ...options, abandon: true }).then(selectResult),
    sweep: (options = {}) => run(sweepCommand, options).then(selectResult),
  } satisfies Partial<Cluster>;
}
