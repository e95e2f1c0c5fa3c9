import { commandEnvironment } from '@moult/aws/internal';
import {
  abandonRestore,
  manageAccess,
  type AccessOptions,
  accessRequest,
  type ClusterSession,
  type Config,
  confirmer,
  connect,
  create,
  destroy,
  type Invocation,
  printJournal,
  type JournalOptions,
  printOutputs,
  plan,
  printPolicy,
  preflight,
  printJson,
  readPolicyFile,
  recordsOf,
  type ReleaseCommandName,
  renewCertificates,
  replace,
  restore,
  rollback,
  type SessionOptions,
  status,
  sweepAll,
  terminalOf,
  testCreate,
  testUpgrade,
  upgradeWithBackup,
  withSession,
  withSessionOptions,
} from '@moult/operator/internal';
import {
  control,
  findStartTraits,
  manageBackups,
  parseBackupCommand,
} from '@moult/operator/internal/cluster';
import { recordResult } from '@moult/operator/internal/errors';
import type { ExitCode } from '@moult/service';
import { parseCount } from './parse-count.js';
import { selectRenewalMode } from './run-defined-command.js';

/** A boolean option, as Commander parses it. */
type Flag = true | undefined;

interface Json {
  readonly json: Flag;
}

interface Accepting {
  readonly acceptDowntime?: readonly string[];
  readonly acceptLoss?: readonly string[];
}

interface Rolling extends Accepting {
  readonly writes: boolean;
}

interface Because {
  readonly because: string;
}

interface Keeping {
  readonly keepOnFailure: Flag;
}

/** A command's implementation. It returns Moult's exit code, or that of a program that it ran. */
type Work = (invocation: Invocation) => Promise<number>;

/** A command's implementation that receives a session or its options (`Where`) and the parsed command-line options (`Flags`). */
type WorkIn<Where, Flags> = (where: Where, flags: Flags) => Promise<ExitCode>;

/** Prints a command's result if `--json` is given, and otherwise records it for `--events`. */
const createResultPrinter = ({ json }: Json): ((data: unknown) => void) =>
  json === true ? printJson : recordResult;

/** Configures a session for a command that replaces nodes: it writes a report, and test keys unless `--no-writes` is given. */
const rolling = (
  session: ClusterSession,
  { writes, acceptLoss, acceptDowntime }: Rolling,
): ClusterSession => ({
  ...session,
  acceptedLosses: acceptLoss,
  acceptedDowntime: acceptDowntime,
  writes: writes ? 'tried' : 'left',
  report: 'on',
});

/** A command that runs in a session on the configured environment. */
function onSession<Flags>(work: WorkIn<ClusterSession, Flags>): Work {
  return (invocation) => withSession(invocation, (session) => work(session, invocation.options as Flags));
}

/**
 * Wraps a command that creates its own throwaway environment, or needs no environment. `fixed` supplies settings that the user need not
 * give.
 */
function onSessionOptions<Flags>(
  fixed: Readonly<Partial<Config>>,
  work: WorkIn<SessionOptions, Flags>,
): Work {
  return (invocation) =>
    withSessionOptions({ ...invocation, fixed }, (parts) => work(parts, invocation.options as Flags));
}

const controlling = (kind: 'abort' | 'pause' | 'resume'): Work =>
  onSession(
    (
      session,
      flags: Because & Rolling & { format?: readonly string[]; deadline?: Readonly<Record<string, number>> },
    ) =>
      control(
        rolling(session, flags),
        { kind, because: flags.because, deadlinesMs: flags.deadline },
        { format: flags.format },
      ),
  );

/** Placeholders for required settings, because throwaway environments generate their own name and key pair. */
const throwaway: Readonly<Partial<Config>> = { environment: 'throwaway', keyPair: 'throwaway' };

/** Milliseconds after which a sweep may remove a throwaway environment. */
const lifeMs = 2 * 3_600_000;

/** The `connect` command. It ends on Ctrl-C, or when its child program exits. The child receives Ctrl-C itself. */
const connecting: Work = ({ operands = [], ...invocation }) =>
  withSession(invocation, (session) =>
    connect(session, {
      command: operands,
      page: invocation.options['ui'] === true ? 'shown' : 'left',
      environment: invocation.environment,
      print: (line) => process.stdout.write(`${line}\n`),
    }),
  );

/** Creates a command's confirmation prompt. Without a terminal, the prompt fails and suggests repeating the command with `--yes`. */
const promptOf = ({ hints, interrupts }: ClusterSession, yes: Flag): ReturnType<typeof confirmer> =>
  confirmer({ yes: yes === true, next: `${hints.again} --yes` }, terminalOf(interrupts.first));

const backingUp: Work = ({ operands = [], ...invocation }) =>
  onSession(
    (session, { keepDays, keepSsh, yes, ...flags }: Json & { keepDays?: string; keepSsh: Flag; yes: Flag }) =>
      manageBackups(session, parseBackupCommand(operands, keepDays, keepSsh), {
        confirm: promptOf(session, yes),
        answer: createResultPrinter(flags),
      }),
  )(invocation);

const restoring: Work = ({ operands: [id] = [], ...invocation }) =>
  onSession(
    (
      session,
      {
        from,
        to,
        fromSurvivor,
        abandon,
        yes,
      }: { from?: string; to?: string; fromSurvivor: Flag; abandon: Flag; yes: Flag },
    ) =>
      abandon === true
        ? abandonRestore(session)
        : restore(session, { id, from, to, fromSurvivor, confirm: promptOf(session, yes) }),
  )(invocation);

/** The implementation of each command. */
const works: Readonly<Record<ReleaseCommandName, Work>> = {
  preflight: onSessionOptions({}, (parts, flags: Json) => preflight(parts, createResultPrinter(flags))),
  create: onSession((session, flags: Json) => create(session, createResultPrinter(flags))),
  plan: onSession((session, flags: Accepting & Json) =>
    plan(
      { ...session, acceptedLosses: flags.acceptLoss, acceptedDowntime: flags.acceptDowntime },
      createResultPrinter(flags),
    ),
  ),
  upgrade: onSession((session, flags: Rolling & { backup: boolean }) =>
    upgradeWithBackup({ ...rolling(session, flags), backup: flags.backup ? undefined : false }),
  ),
  rollback: onSession((session, flags: Rolling & { yes: Flag; previousRelease: Flag }) => {
    const to = flags.previousRelease === true ? 'previous-release' : 'previous-image';
    const next = session.hints.other(
      'rollback',
      to === 'previous-release' ? '--previous-release --yes' : '--yes',
    );
    const confirm = confirmer({ yes: flags.yes === true, next }, terminalOf(session.interrupts.first));
    return rollback(rolling(session, flags), confirm, to);
  }),
  replace: ({ operands: nodes = [], ...invocation }) =>
    withSession(invocation, (session) => {
      const flags = invocation.options as unknown as Rolling & Record<'rebuild' | 'yes', Flag>;
      const next = `${session.hints.again} --yes`;
      const confirm = confirmer({ yes: flags.yes === true, next }, terminalOf(session.interrupts.first));
      return replace(rolling(session, flags), { nodes, rebuild: flags.rebuild === true }, confirm);
    }),
  'renew-certificates': onSession(
    (session, flags: Rolling & Parameters<typeof selectRenewalMode>[0] & { removeAgents?: string[] }) =>
      renewCertificates(rolling(session, flags), selectRenewalMode(flags), flags.removeAgents),
  ),
  access: async (invocation) => {
    const { json, yes, ...options } = invocation.options as unknown as AccessOptions & Json & { yes: Flag };
    const request = accessRequest(invocation.operands ?? [], {
      ...options,
      policy: await readPolicyFile(options.policy),
    });
    return withSession(invocation, (session) => {
      const next = `${session.hints.again} --yes`;
      const confirm = confirmer({ yes: yes === true, next }, terminalOf(session.interrupts.first));
      return manageAccess(session, request, { confirm, answer: json === true ? printJson : undefined });
    });
  },
  backup: backingUp,
  restore: restoring,
  connect: connecting,
  outputs: onSession((session, flags: Json) => printOutputs(session, createResultPrinter(flags))),
  status: onSession((session, flags: Json) => status(session, createResultPrinter(flags))),
  pause: controlling('pause'),
  resume: controlling('resume'),
  abort: controlling('abort'),
  journal: onSession((session, flags: JournalOptions) => printJournal(session, recordsOf(session), flags)),
  destroy: onSession((session, { yes, deleteData }: { yes: Flag; deleteData: Flag }) => {
    const next = session.hints.other('destroy', deleteData === true ? '--yes --delete-data' : '--yes');
    const confirm = confirmer({ yes: yes === true, next }, terminalOf(session.interrupts.first));
    return destroy(session, { deleteData: deleteData === true, confirm });
  }),
  'test-create': onSessionOptions(throwaway, (parts, { keepOnFailure }: Keeping) =>
    testCreate(parts, { keepOnFailure: keepOnFailure === true, lifeMs }),
  ),
  'test-upgrade': onSessionOptions(throwaway, (parts, { keepOnFailure }: Keeping) =>
    testUpgrade(parts, { keepOnFailure: keepOnFailure === true, lifeMs }),
  ),
  sweep: onSessionOptions(throwaway, (parts, { dryRun, ...flags }: Json & { dryRun: Flag }) =>
    sweepAll(parts, { dryRun: dryRun === true, answer: createResultPrinter(flags) }),
  ),
  policy: async (invocation) => {
    const { account, part } = invocation.options as { account?: string; part?: string };
    const request = { ...(account === undefined ? {} : { account }), part: parseCount('--part', part) };
    return onSessionOptions({}, (parts) => printPolicy(parts, { ...request, answer: printJson }))(invocation);
  },
};

/** Runs a command of a release and returns its exit code. */
export function runReleaseCommand(
  command: ReleaseCommandName,
  { environment, ...rest }: Omit<Invocation, 'command' | 'credentials' | 'fixed' | 'interrupts'>,
): Promise<number> {
  return works[command]({
    ...rest,
    ...findStartTraits(command),
    command,
    environment: commandEnvironment(environment),
  });
}
