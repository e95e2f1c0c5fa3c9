import { type BackupCommand, manageBackups } from '../backup/backup.js';
import { abandonRestore } from '../backup/abandon-restore.js';
import { restore } from '../backup/restore.js';
import { repairDefined, replaceDefined } from '../defined/recover.js';
import { restoreDefined } from '../defined/restore.js';
import { manageAccess } from '../provisioned/commands/access.js';
import {
  type AccessRequest,
  createEndRequest,
  createIssueRequest,
} from '../provisioned/commands/access-request.js';
import { destroy } from '../provisioned/commands/destroy.js';
import { printOutputs } from '../provisioned/commands/outputs.js';
import { preflight } from '../provisioned/commands/preflight.js';
import { renewCertificates } from '../provisioned/commands/renew-certificates.js';
import { sweepAll } from '../provisioned/commands/sweep.js';
import { type JournalOptions, printJournal, readRunJournal } from '../rollout/journal.js';
import type { BuiltImage, Cluster, CommandOptions } from './api.js';
import { build } from './build-command.js';
import { apply, control, finalize, plan, rollBack, switchover } from './change-commands.js';
import type { ClusterCaller, Command } from './command.js';
import { CommandRunner } from './command-runner.js';
import { createNodeCommands } from './node-commands.js';
import { createPrompt, withProvisioned, withProvisionedOptions } from './open-command.js';
import { buildPolicy, connect, readStatus, withRunRecords } from './read-commands.js';

/** The commands of a defined cluster. Beyond `Cluster`, it has those that give the command line its files, streams and child process. */
export interface ClusterCommands extends Omit<Cluster, 'rehearse'> {
  /** Runs `access`. Without `answer`, issued credentials are written to files. */
  manageAccess(request: AccessRequest, answer?: (data: unknown) => void): Promise<void>;
  printJournal(options: JournalOptions): Promise<void>;
  /** Returns the exit code of the request's program. */
  runInTunnel(request: Parameters<typeof connect>[1]): Promise<number>;
  /** Runs a command that is implemented elsewhere, so that `close` stops it and waits for it too. */
  track<Value>(options: CommandOptions, work: (signal: AbortSignal) => Promise<Value>): Promise<Value>;
}

/** Creates the commands of one cluster in one environment. It opens nothing: each command connects, and disconnects again. */
export function createClusterCommands(caller: ClusterCaller): ClusterCommands {
  const runner = new CommandRunner(caller);
  return {
    name: caller.name,
    environment: caller.environment,
    ...createRolloutCommands(runner),
    switchover: (node, options) =>
      runner.ask(['switchover', node], options, (command, answer) => switchover(command, node, answer)),
    ...createReadCommands(runner),
    ...createNodeCommands(runner),
    ...createAccessCommands(runner),
    ...createDataCommands(runner),
    track: (options, work) => runner.track(options, work),
    close: () => runner.close(),
    [Symbol.asyncDispose]: () => runner.close(),
  };
}

type Commands<Names extends keyof ClusterCommands> = Pick<ClusterCommands, Names>;

function createRolloutCommands(
  runner: CommandRunner,
): Commands<
  | 'abort'
  | 'apply'
  | 'build'
  | 'finalize'
  | 'pause'
  | 'plan'
  | 'renewCertificates'
  | 'repair'
  | 'replace'
  | 'resume'
  | 'rollback'
> {
  return {
    build: async (options = {}) => {
      const { images = [] } = await runner.run(
        [
          'build',
          { refresh: options.refresh, locked: options.locked, subnet: options.subnet, admit: options.admit },
        ],
        options,
        (command) => build(command, options),
      );
      return images as readonly BuiltImage[];
    },
    plan: (options = {}) => runner.ask('plan', options, (command, answer) => plan(command, options, answer)),
    apply: (approved, options = {}) =>
      runner.run(
        [
          'apply',
          typeof approved === 'string' ? approved : undefined,
          { backup: options.backup, 'no-backup': options.backup === false, rehearsal: options.rehearsal },
        ],
        options,
        (command) => apply(command, approved, options),
      ),
    rollback: (options) => runner.run('rollback', options, rollBack),
    finalize: (options = {}) =>
      runner.ask(['finalize', { 'no-backup': options.backup === false }], options, (command) =>
        finalize(command, options),
      ),
    repair: (options) =>
      runner.run('repair', options, (command) =>
        withProvisioned(command, 'own', (session) => repairDefined(command.cluster, session)),
      ),
    replace: (nodes, options) =>
      runner.run(['replace', ...nodes, { rebuild: options?.rebuild }], options, (command) =>
        withProvisioned(command, 'own', (session) => {
          const only = { nodes, rebuild: options?.rebuild === true };
          return replaceDefined(command.cluster, session, { only, confirm: createPrompt(command, session) });
        }),
      ),
    renewCertificates: (mode = 'renew', options = {}) =>
      runner.run(['renew-certificates', { [mode]: mode !== 'renew' }], options, (command) =>
        withProvisioned(command, 'recorded', (session) =>
          renewCertificates(session, mode, options.removeAgents),
        ),
      ),
    pause: (because, options) =>
      runner.ask(['pause', { because }], options, (command) => control(command, { kind: 'pause', because })),
    resume: (because, options) =>
      runner.run(['resume', { because }], options, (command) =>
        control(command, { kind: 'resume', because, deadlinesMs: options?.deadlinesMs }, options?.format),
      ),
    abort: (because, options) =>
      runner.run(['abort', { because }], options, (command) => control(command, { kind: 'abort', because })),
  };
}

function createReadCommands(
  runner: CommandRunner,
): Commands<
  'connect' | 'journal' | 'outputs' | 'policy' | 'preflight' | 'printJournal' | 'runInTunnel' | 'status'
> {
  return {
    status: (options) => runner.ask('status', options, readStatus),
    outputs: (options) =>
      runner.ask('outputs', options, (command, answer) =>
        withProvisioned(command, 'recorded', (session) => printOutputs(session, answer)),
      ),
    journal: ({ run, ...options } = {}) =>
      runner.ask('journal', options, (command, answer) =>
        withRunRecords(command, async ({ hints }, records) => {
          answer(await readRunJournal(records, run, hints));
          return 0;
        }),
      ),
    printJournal: (options) =>
      runner.ask('journal', {}, (command) =>
        withRunRecords(command, (caller, records) => printJournal(caller, records, options)),
      ),
    connect: async (use, options) => {
      // The function's outcome is passed on unchanged, so that its own errors do not become a `ClusterError`.
      const { outcome } = await runner.ask<{ outcome: ReturnType<typeof use> }>(
        'connect',
        options,
        (command, answer) =>
          connect(command, {
            command: [],
            page: 'left',
            print: command.frontend.say,
            use: async (variables, signal) => {
              const used = (async () => use(variables, signal))();
              answer({ outcome: used });
              await Promise.allSettled([used]);
            },
          }),
      );
      return outcome;
    },
    runInTunnel: (request) =>
      runner.ask('connect', {}, (command, answer) =>
        connect(command, request)
          .then(answer)
          .then(() => 0),
      ),
    preflight: (options) =>
      runner.ask('preflight', options, (command, answer) =>
        withProvisionedOptions(command, (parts) => preflight(parts, answer)).then(() => 0),
      ),
    policy: ({ account, part, images, ...options } = {}) =>
      runner.ask('policy', options, (command, answer) =>
        buildPolicy(command, { ...(account === undefined ? {} : { account }), part, images }, answer),
      ),
  };
}

function createAccessCommands(
  runner: CommandRunner,
): Commands<'enableAuthentication' | 'issueAccess' | 'listAccess' | 'manageAccess' | 'revokeAccess'> {
  const manage = (
    command: Command,
    request: AccessRequest,
    answer?: (data: never) => void,
  ): Promise<number> =>
    withProvisioned(command, 'recorded', (session) =>
      manageAccess(session, request, {
        confirm: createPrompt(command, session),
        answer: answer as ((data: unknown) => void) | undefined,
      }),
    );
  return {
    manageAccess: (request, answer) =>
      runner.ask('access', {}, (command) => manage(command, request, answer)),
    issueAccess: (application, { prefix, policy, days, ...options } = {}) =>
      runner.ask(['access', 'issue', application, { prefix, days }], options, (command, answer) =>
        manage(command, createIssueRequest(application, { prefix, policy, days }), answer),
      ),
    listAccess: (options) =>
      runner.ask(['access', 'list'], options, (command, answer) => manage(command, { does: 'list' }, answer)),
    revokeAccess: (application, options) =>
      runner.ask(['access', 'end', application], options, (command) =>
        manage(command, createEndRequest(application)),
      ),
    enableAuthentication: (options) =>
      runner.ask(['access', 'enable'], options, (command) => manage(command, { does: 'enable' })),
  };
}

function createDataCommands(
  runner: CommandRunner,
): Commands<
  | 'abandonRestore'
  | 'backup'
  | 'deleteBackup'
  | 'destroy'
  | 'listBackups'
  | 'restore'
  | 'restoreFromSurvivor'
  | 'sweep'
> {
  const manage = (command: Command, request: BackupCommand, answer: (data: never) => void): Promise<number> =>
    withProvisioned(command, 'recorded', (session) =>
      manageBackups(session, request, {
        confirm: createPrompt(command, session),
        answer: answer as (data: unknown) => void,
      }),
    );
  return {
    backup: ({ keepDays, keepSsh, ...options } = {}) =>
      runner.ask(['backup', { 'keep-days': keepDays, 'keep-ssh': keepSsh }], options, (command, answer) =>
        manage(command, { does: 'take', keepDays, keepSsh }, answer),
      ),
    listBackups: (options) =>
      runner.ask(['backup', 'list'], options, (command, answer) => manage(command, { does: 'list' }, answer)),
    deleteBackup: (id, options) =>
      runner.ask(['backup', 'delete', id], options, (command, answer) =>
        manage(command, { does: 'delete', id }, answer),
      ),
    restore: (id, options) =>
      runner.ask(['restore', id, { from: options?.from, to: options?.to }], options, (command) =>
        withProvisioned(command, 'own', (session) =>
          restoreDefined(command.cluster, session, {
            id,
            from: options?.from,
            to: options?.to,
            confirm: createPrompt(command, session),
          }),
        ),
      ),
    restoreFromSurvivor: (id, options) =>
      runner.ask(['restore', id, { 'from-survivor': true }], options, (command) =>
        withProvisioned(command, 'recorded', (session) =>
          restore(session, {
            id,
            from: undefined,
            fromSurvivor: true,
            confirm: createPrompt(command, session),
          }),
        ),
      ),
    abandonRestore: (options) =>
      runner.ask(['restore', { abandon: true }], options, (command) =>
        withProvisioned(command, 'recorded', abandonRestore),
      ),
    destroy: ({ deleteData = false, ...options } = {}) =>
      runner.ask(['destroy', { 'delete-data': deleteData }], options, (command) =>
        withProvisioned(command, 'recorded', (session) => {
          const next = session.hints.other('destroy', deleteData ? '--yes --delete-data' : '--yes');
          return destroy(session, { deleteData, confirm: createPrompt(command, session, next) });
        }),
      ),
    sweep: ({ dryRun = false, ...options } = {}) =>
      runner.ask(['sweep', { 'dry-run': dryRun }], options, (command, answer) =>
        withProvisionedOptions(command, (parts) => sweepAll(parts, { dryRun, answer })),
      ),
  };
}
