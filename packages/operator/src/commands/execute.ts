import { terminalLine } from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import type { LocatedAdopted, LocatedCluster } from '../locate/located-cluster.js';
import { withAccountOptions, withAdopted, withProvisioned } from './open-cluster.js';
import {
  mergeOutcome,
  mergeResult,
  noOutcome,
  type OutputSummary,
  type ResultFields,
} from '../messages/command-output.js';
import type { Frontend } from '../messages/frontend.js';
import type { Interrupts } from '../messages/interrupts.js';
import { CommandStopped, type Outcome, reportOutcome, stopCodes } from '../messages/outcome.js';
import { ClusterError } from './api.js';
import {
  type Command,
  type Declaration,
  findOptionKey,
  type Implementation,
  type OpenProvisioned,
  type RunOptions,
  type OpenAdopted,
} from './command.js';
import type { ChangeResult, NextStep } from './results.js';
import { toFailure } from './to-failure.js';
import { createAdoptedScope } from '../adopted/with-adopted-lease.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import { describeOperation } from '../state/describe-operation.js';
import { admitCommand } from '../state/with-operation.js';
import { verifyWritesOption } from './options.js';

/** The caller of a command: the command line, a program or the rehearsal. */
export interface Caller {
  /** Finds the cluster. `words` are the command's name and arguments, for hints. */
  readonly locate: (command: Declaration, words: readonly string[]) => Promise<LocatedCluster>;
  /** Creates the front end of one command, which `signal` stops. `fail` stops the command too, and makes an error its result. */
  readonly openFrontend: (signal: AbortSignal, fail: (error: unknown) => void) => Frontend;
  /** Answers a confirmation prompt. `next` is the command line that would skip it. */
  readonly confirm: (
    question: string,
    prompt: { readonly next: string; readonly signal: AbortSignal },
  ) => Promise<boolean>;
  /** Renders a command's result as text, which follows its progress. Omit if only the value is used. */
  readonly describeResult?: (command: string, result: unknown, hints: LocatedCluster['hints']) => Outcome;
}

type LoadedCommand<Request, Result> = Command<Request, Result> & Implementation<Request, Result>;

/** A command that has reached its goal. */
export interface Execution<Result> {
  readonly result: Result;
  /** Its runs and reports. */
  readonly changes: ChangeResult & ResultFields;
  /** The last step that it has suggested. */
  readonly next: NextStep | null;
}

/**
 * Runs a command on one cluster.
 * @throws {ClusterError} if the command fails, or stops before its goal.
 */
export async function execute<Request extends object, Result>(
  command: Command<Request, Result>,
  request: Request,
  caller: Caller,
  signal: AbortSignal = new AbortController().signal,
): Promise<Execution<Result>> {
  const failed = new AbortController();
  const output = collectOutput(
    caller.openFrontend(AbortSignal.any([signal, failed.signal]), (error) => failed.abort(error)),
  );
  const { frontend } = output;
  const words = formatWords(command, request);
  let again: NextStep | undefined;
  // Only the request says which command and arguments repeat it.
  const findStep = (step: NextStep | null): NextStep | null =>
    step === again ? { ...step, command: command.name, args: words.slice(1) } : step;
  try {
    if (signal.aborted)
      throw CommandFailed.of('interrupted', 130, `${command.name} was cancelled before it began.`);
    const implementation = await command.load();
    implementation.checkRequest?.(request);
    const located = await caller.locate(command, words);
    again = located.hints.again;
    const result = await openAndRun({ ...command, ...implementation }, request, located, {
      ...caller,
      frontend,
    });
    const text = caller.describeResult?.(command.name, result, located.hints);
    if (text !== undefined) reportOutcome({ say: frontend.say, frontend }, text);
    failed.signal.throwIfAborted();
    return { result, changes: output.changes, next: findStep(output.outcome.next) };
  } catch (error) {
    if (error instanceof CommandStopped) reportOutcome({ say: frontend.say, frontend }, error.outcome);
    const cause: unknown = failed.signal.aborted ? failed.signal.reason : error;
    if (cause instanceof CommandStopped) {
      const { message, reasons, next } = output.outcome;
      const failure = {
        reasons,
        exitCode: stopCodes[cause.kind],
        next: findStep(next),
        result: output.changes,
      };
      throw new ClusterError(terminalLine(message ?? `${command.name} did not finish.`), failure);
    }
    const { message, reasons, exitCode, step = null } = toFailure(cause);
    throw new ClusterError(
      message,
      { reasons, exitCode, next: findStep(step), result: output.changes },
      { cause },
    );
  }
}

function openAndRun<Request extends RunOptions, Result>(
  command: LoadedCommand<Request, Result>,
  request: Request,
  located: LocatedCluster,
  { confirm, frontend }: Pick<Caller, 'confirm'> & { readonly frontend: Frontend },
): Promise<Result> {
  const { definition, variables, hints } = located;
  checkVerifyWrites(command, request, located);
  const local = definition === null ? undefined : command.runOnDefinition?.(definition, request, frontend);
  if (local !== undefined) return local;
  const describe = ({ first: signal }: Interrupts) => ({
    definition,
    variables,
    confirm: (question: string) => confirm(question, { next: `${hints.again.text} --yes`, signal }),
  });
  const { runAdopted, runInAccount } = command;
  const start = { ...command, frontend };
  if (located.kind === 'adopted') {
    // Safety rule: any other command is refused, also `destroy`, because Moult does not own an adopted cluster's resources.
    if (runAdopted === undefined) throw createAdoptedRefusal(command, located);
    return withAdopted(located, start, (adopted) =>
      admitAndRun(command, { ...adopted, ...describe(adopted.account.interrupts) }, request),
    );
  }
  if (runInAccount !== undefined)
    return withAccountOptions(located, start, (options) => runInAccount(options, request));
  if (!command.clusters.includes('provisioned'))
    throw CommandFailed.of('not-supported', 4, `${command.name} applies only to adopted clusters.`);
  return withProvisioned(located, { ...start, run: request }, (session) =>
    admitAndRun(command, { session, ...describe(session.interrupts) }, request),
  );
}

/**
 * Runs a command on an open cluster.
 * @throws {CommandFailed} (4) if an unfinished operation refuses its row.
 */
export async function admitAndRun<Request, Result>(
  { name, admission, runAdopted, runProvisioned }: LoadedCommand<Request, Result>,
  cluster: OpenAdopted | OpenProvisioned,
  request: Request,
): Promise<Result> {
  const isThrowaway = 'session' in cluster && cluster.session.lifetime.kind === 'throwaway';
  const rows = typeof admission === 'function' ? admission(request, { isThrowaway }) : admission;
  const [row, ...otherRows] = typeof rows === 'string' ? [rows] : rows;
  if ('account' in cluster && runAdopted !== undefined) {
    await admitCommand(createAdoptedScope(cluster.account, cluster.cluster, row), { otherRows });
    return runAdopted(cluster, request);
  }
  if ('account' in cluster || runProvisioned === undefined) throw new Error(`${name} is not implemented.`);
  const session = assignCommand(cluster.session, row);
  const { unfinished, resumed } = await admitCommand(session.operations, { otherRows });
  // An admitted command meets a restore only while that is creating the cluster, which is still empty.
  const restore = unfinished.find((one) => one.kind === 'restore' && !resumed.includes(one));
  if (restore !== undefined)
    session.say(`${describeOperation(restore)} To resume: ${session.hints.other('restore').text}`);
  return runProvisioned({ ...cluster, session }, request);
}

/** @throws {CommandFailed} if `--verify-writes` cannot apply to this command, cluster or request. */
function checkVerifyWrites(command: Declaration, request: RunOptions, { kind }: LocatedCluster): void {
  if (request.verifyWrites !== true) return;
  if (!command.options.includes(verifyWritesOption))
    throw CommandFailed.ofInput(`${command.name} has no option --verify-writes.`);
  if (request.writes === false)
    throw CommandFailed.ofInput('--verify-writes cannot be combined with --no-writes.');
  if (kind === 'adopted') return;
  const because =
    '--verify-writes is only for adopted clusters. For a cluster that Moult created, rehearse runs the same checks.';
  throw CommandFailed.of('not-supported', 4, because);
}

function createAdoptedRefusal(command: Declaration, { definition, name }: LocatedAdopted): CommandFailed {
  const because = `${definition?.definition.name ?? name} is adopted, so ${command.name} does not apply: its resources and secrets belong to their owner. moult cluster release ${name} deletes the adoption record.`;
  return CommandFailed.of('not-supported', 4, because);
}

/** Wraps a front end, and keeps the outcomes, runs and reports that pass through it. */
function collectOutput(outer: Frontend): {
  readonly frontend: Frontend;
  outcome: OutputSummary;
  changes: ChangeResult & ResultFields;
} {
  const output: ReturnType<typeof collectOutput> = {
    outcome: noOutcome,
    changes: { runs: [], reports: [] },
    frontend: {
      ...outer,
      onOutcome: (later) => {
        output.outcome = mergeOutcome(output.outcome, later);
        outer.onOutcome?.(later);
      },
      onResult: (fields) => {
        output.changes = { ...output.changes, ...mergeResult(output.changes, fields) };
        outer.onResult(fields);
      },
    },
  };
  return output;
}

/** The command line that has the effect of a request, without the words that select the cluster. Pure. */
function formatWords({ name, operands, options }: Declaration, request: object): readonly string[] {
  const values: Readonly<Record<string, unknown>> = { ...request };
  const flags = options.flatMap((option) => {
    const [flag = '', value] = [/--[a-z-]+/.exec(option.flags)?.[0], values[findOptionKey(option)]];
    if (typeof value === 'boolean') return value === flag.startsWith('--no-') ? [] : [flag];
    // The text of a file cannot be repeated as its name, and raised deadlines are in the journal already.
    if (value === undefined || option.value === 'file' || option.value === 'deadlines') return [];
    const list = [value as number | string | string[]].flat();
    return option.flags.includes('...') ? [flag, ...list.map(String)] : [`${flag}=${list.join(',')}`];
  });
  const given = [operands && values[operands.key]].flat().filter((word) => typeof word === 'string');
  return [name, ...given, ...flags];
}
