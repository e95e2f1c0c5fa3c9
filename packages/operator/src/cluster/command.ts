import { terminalLine } from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import type { DefinedCluster } from '../defined/context.js';
import { mergeResult, type ResultFields, mergeOutcome, noOutcome } from '../program/command-output.js';
import type { Frontend } from '../program/frontend.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';
import {
  type ChangeResult,
  ClusterError,
  type LossOptions,
  type NextStep,
  type RolloutOptions,
} from './api.js';
import { chooseScope } from './command-traits.js';
import { toFailure } from './to-failure.js';

/** The caller of a cluster's commands: the command line, a program or the rehearsal. */
export interface ClusterCaller {
  readonly name: string;
  readonly environment: string;
  /** Reads the cluster's definition. The scope `access` reads only the keys that are needed to reach the cluster. `words` are the command's name and arguments, for hints. */
  readonly load: (scope: 'access' | 'whole', words: readonly string[]) => Promise<DefinedCluster>;
  /** Creates the front end of one command, which `signal` stops. `fail` stops the command too, and makes an error its result. */
  readonly openFrontend: (signal: AbortSignal, fail: (error: unknown) => void) => Frontend;
  /** Answers a confirmation prompt. `next` is the command line that would skip it. */
  readonly confirm: (
    question: string,
    prompt: { readonly next: string; readonly signal: AbortSignal },
  ) => Promise<boolean>;
  /** The rehearsal's throwaway environment, which no setting describes. */
  readonly throwaway?: Required<Pick<SessionOptions, 'auth' | 'cloud' | 'lifetime'>> &
    Pick<ClusterSession, 'onApplied' | 'onTerraformCall'>;
}

/** One call of a cluster's method. */
export interface Command {
  /** The command's name on the command line. */
  readonly name: string;
  readonly cluster: DefinedCluster;
  readonly caller: ClusterCaller;
  readonly frontend: Frontend;
  /** Whether a test key is written while nodes are replaced. */
  readonly writes: boolean;
  /** The names of the state that may be lost. */
  readonly acceptLoss?: readonly string[] | undefined;
  /** The names of the data that may be unavailable while a node is stopped. */
  readonly acceptDowntime?: readonly string[] | undefined;
  /** Returns the last step that this command has suggested. */
  readonly readNextStep: () => NextStep | null;
}

/**
 * Runs a command, and returns the fields of its result. `work` returns an exit code.
 * @throws {ClusterError} unless that is 0.
 */
export async function runCommand(
  caller: ClusterCaller,
  {
    words,
    signal,
    writes = true,
    acceptLoss,
    acceptDowntime,
  }: LossOptions & RolloutOptions & { readonly words: readonly string[]; readonly signal: AbortSignal },
  work: (command: Command) => Promise<number>,
): Promise<ChangeResult & ResultFields> {
  const [name = ''] = words;
  let outcome = noOutcome;
  let result: ChangeResult & ResultFields = { runs: [], reports: [] };
  const failed = new AbortController();
  const outer = caller.openFrontend(AbortSignal.any([signal, failed.signal]), (error) => failed.abort(error));
  const frontend: Frontend = {
    ...outer,
    onOutcome: (later) => {
      outcome = mergeOutcome(outcome, later);
      outer.onOutcome?.(later);
    },
    onResult: (fields) => {
      result = { ...result, ...mergeResult(result, fields) };
      outer.onResult(fields);
    },
  };
  let cluster: DefinedCluster | undefined;
  const findStep = (text: string | null): NextStep | null => {
    if (text === null) return null;
    const known = text === cluster?.hints.again ? words : cluster?.hints.steps?.get(text);
    const [command = null, ...args] = known ?? [];
    return { command, args, text };
  };
  const readNextStep = (): NextStep | null => findStep(outcome.next);
  let exitCode: number;
  try {
    if (signal.aborted) throw CommandFailed.of('interrupted', 130, `${name} was cancelled before it began.`);
    cluster = await caller.load(chooseScope(name), words);
    exitCode = await work({
      name,
      cluster,
      caller,
      frontend,
      writes,
      acceptLoss,
      acceptDowntime,
      readNextStep,
    });
    failed.signal.throwIfAborted();
  } catch (error) {
    const cause: unknown = failed.signal.aborted ? failed.signal.reason : error;
    const { message, reasons, exitCode: code, next = null } = toFailure(cause);
    throw new ClusterError(message, { reasons, exitCode: code, next: findStep(next), result }, { cause });
  }
  if (exitCode === 0) return result;
  const { message, reasons, next } = outcome;
  throw new ClusterError(terminalLine(message ?? `${name} did not finish.`), {
    reasons,
    exitCode,
    next: findStep(next),
    result,
  });
}
