import { commandEnvironment } from '@moult/aws/internal';
import {
  abandonRestore,
  access,
  type AccessOptions,
  accessRequest,
  type ClusterSession,
  type Config,
  confirmer,
  connect,
  create,
  destroy,
  type Invocation,
  journal,
  type JournalOptions,
  outputs,
  plan,
  policy,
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

/** A command's implementation that receives a session or its options (`Where`) and the parsed command-line options (`Typed`). */
type WorkIn<Where, Typed> = (where: Where, hints: Typed) => Promise<ExitCode>;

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
function onSession<Typed>(work: WorkIn<ClusterSession, Typed>): Work {
  return (invocation) => withSession(invocation, (session) => work(session, invocation.options as Typed));
}

/**
 * Wraps a command that creates its own throwaway environment, or needs no environment. `fixed` supplies settings that the user need not
 * give.
 */
function onSessionOptions<Typed>(
  fixed: Readonly<Partial<Config>>,
  work: WorkIn<SessionOptions, Typed>,
): Work {
  return (invocation) =>
    withSessionOptions({ ...invocation, fixed }, (parts) => work(parts, invocation.options as Typed));
}

const controlling = (kind: 'abort' | 'pause' | 'resume'): Work =>
  onSession(
    (
      session,
      typed: Because & Rolling & { format?: readonly string[]; deadline?: Readonly<Record<string, number>> },
    ) =>
      control(
        rolling(session, typed),
        { kind, because: typed.because, deadlinesMs: typed.deadline },
        { format: typed.format },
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
const promptOf = ({ typed, interrupts }: ClusterSession, yes: Flag): ReturnType<typeof confirmer> =>
  confirmer({ yes: yes === true, next: `${typed.again} --yes` }, terminalOf(interrupts.first));

const backingUp: Work = ({ operands = [], ...invocation }) =>
  onSession(
    (session, { keepDays, keepSsh, yes, ...typed }: Json & { keepDays?: string; keepSsh: Flag; yes: Flag }) =>
      manageBackups(session, parseBackupCommand(operands, keepDays, keepSsh), {
        confirm: promptOf(session, yes),
        answer: createResultPrinter(typed),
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
  preflight: onSessionOptions({}, (parts, typed: Json) => preflight(parts, createResultPrinter(typed))),
  create: onSession((session, typed: Json) => create(session, createResultPrinter(typed))),
  plan: onSession((session, typed: Accepting & Json) =>
    plan(
      { ...session, acceptedLosses: typed.acceptLoss, acceptedDowntime: typed.acceptDowntime },
      createResultPrinter(typed),
    ),
  ),
  upgrade: onSession((session, typed: Rolling & { backup: boolean }) =>
    upgradeWithBackup({ ...rolling(session, typed), backup: typed.backup ? undefined : false }),
  ),
  rollback: onSession((session, typed: Rolling & { yes: Flag; previousRelease: Flag }) => {
    const to = typed.previousRelease === true ? 'previous-release' : 'previous-image';
    const next = session.typed.other(
      'rollback',
      to === 'previous-release' ? '--previous-release --yes' : '--yes',
    );
    const confirm = confirmer({ yes: typed.yes === true, next }, terminalOf(session.interrupts.first));
    return rollback(rolling(session, typed), confirm, to);
  }),
  replace: ({ operands: nodes = [], ...invocation }) =>
    withSession(invocation, (session) => {
      const typed = invocation.options as unknown as Rolling & Record<'rebuild' | 'yes', Flag>;
      const next = `${session.typed.again} --yes`;
      const confirm = confirmer({ yes: typed.yes === true, next }, terminalOf(session.interrupts.first));
      return replace(rolling(session, typed), { nodes, rebuild: typed.rebuild === true }, confirm);
    }),
  'renew-certificates': onSession(
    (session, typed: Rolling & Parameters<typeof selectRenewalMode>[0] & { removeAgents?: string[] }) =>
      renewCertificates(rolling(session, typed), selectRenewalMode(typed), typed.removeAgents),
  ),
  access: async (invocation) => {
    const { json, yes, ...options } = invocation.options as unknown as AccessOptions & Json & { yes: Flag };
    const request = accessRequest(invocation.operands ?? [], {
      ...options,
      policy: await readPolicyFile(options.policy),
    });
    return withSession(invocation, (session) => {
      const next = `${session.typed.again} --yes`;
      const confirm = confirmer({ yes: yes === true, next }, terminalOf(session.interrupts.first));
      return access(session, request, { confirm, answer: json === true ? printJson : undefined });
    });
  },
  backup: backingUp,
  restore: restoring,
  connect: connecting,
  outputs: onSession((session, typed: Json) => outputs(session, createResultPrinter(typed))),
  status: onSession((session, typed: Json) => status(session, createResultPrinter(typed))),
  pause: controlling('pause'),
  resume: controlling('resume'),
  abort: controlling('abort'),
  journal: onSession((session, typed: JournalOptions) => journal(session, recordsOf(session), typed)),
  destroy: onSession((session, { yes, deleteData }: { yes: Flag; deleteData: Flag }) => {
    const next = session.typed.other('destroy', deleteData === true ? '--yes --delete-data' : '--yes');
    const confirm = confirmer({ yes: yes === true, next }, terminalOf(session.interrupts.first));
    return destroy(session, { deleteData: deleteData === true, confirm });
  }),
  'test-create': onSessionOptions(throwaway, (parts, { keepOnFailure }: Keeping) =>
    testCreate(parts, { keepOnFailure: keepOnFailure === true, lifeMs }),
  ),
  'test-upgrade': onSessionOptions(throwaway, (parts, { keepOnFailure }: Keeping) =>
    testUpgrade(parts, { keepOnFailure: keepOnFailure === true, lifeMs }),
  ),
  sweep: onSessionOptions(throwaway, (parts, { dryRun, ...typed }: Json & { dryRun: Flag }) =>
    sweepAll(parts, { dryRun: dryRun === true, answer: createResultPrinter(typed) }),
  ),
  policy: async (invocation) => {
    const { account, part } = invocation.options as { account?: string; part?: string };
    const request = { ...(account === undefined ? {} : { account }), part: parseCount('--part', part) };
    return onSessionOptions({}, (parts) => policy(parts, { ...request, answer: printJson }))(invocation);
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
