import { type CurrentRun, S3CurrentRun } from '@moult/aws/internal';
import type { Lease } from '@moult/rolling-upgrade/internal';
import { type HeldLease, withLease } from '../account/held-lease.js';
import type { Interrupts } from '../messages/interrupts.js';
import { runnerClock } from '../account/runner-clock.js';
import type { CommandHints } from '../messages/command-hints.js';
import { adviceOnHolder, adviseOnRunner } from '../messages/run-notices.js';
import { judgeCommand, listRelevantKinds } from './admit.js';
import { observeCurrentRun, type RunRecords, type ObservedRun } from './current-run.js';
import { createRefusal } from './describe-operation.js';
import { type LeaseName, openLease } from './lease.js';
import type { Operation, OperationCommand, OperationRequest } from './operation.js';
import { type OperationSources, type ReadOptions, readUnfinished } from './unfinished.js';

/** One command on one cluster. */
export interface OperationScope extends OperationSources {
  readonly request: OperationRequest;
  readonly hints: CommandHints;
}

/** The unfinished operations that can affect an admitted command. */
export interface Admission {
  readonly unfinished: readonly Operation[];
  /** Those that the command continues. */
  readonly resumed: readonly Operation[];
}

/**
 * Consults the admission table. It needs no lease, so its answer may be outdated after a prompt. `otherRows` are for a command whose row
 * the cluster's state has yet to decide: an operation then refuses it only if it refuses every row.
 * @throws {CommandFailed} (4) if an unfinished operation refuses the command.
 */
export async function admitCommand(
  scope: OperationScope,
  { otherRows = [], ...options }: ReadOptions & { readonly otherRows?: readonly OperationCommand[] } = {},
): Promise<Admission> {
  const { request } = scope;
  const rows = [request.command, ...otherRows];
  const unfinished = await readUnfinished(scope, { kinds: listRelevantKinds(...rows), ...options });
  const blocker = unfinished.find((operation) =>
    rows.every((command) => judgeCommand({ ...request, command }, operation, unfinished) === 'refused'),
  );
  // The advice must suit every unfinished operation, also those that do not affect this command.
  if (blocker !== undefined)
    throw createRefusal(blocker, scope, await readUnfinished(scope).catch(() => unfinished));
  return {
    unfinished,
    resumed: unfinished.filter((one) => judgeCommand(request, one, unfinished) === 'resumes'),
  };
}

/** The process that takes a lease. */
export interface LeaseRequest {
  readonly holder: string;
  readonly say: (line: string) => void;
  readonly interrupts: Pick<Interrupts, 'first'>;
  /** Default: the lease that every change requires. */
  readonly lease?: LeaseName;
}

/** The names of the leases in messages, where that is not `lease`. */
const leaseTitles: Readonly<Partial<Record<LeaseName, string>>> = {
  'backup-lease.json': 'backup lease',
  'copy-lease.json': 'copy lease',
};

/**
 * Runs work outside the engine under the cluster's lease. Safety rule: the command is admitted again first, because an operation may have
 * begun since its start, for example while its prompt was open.
 * @throws {CommandFailed} (3) if another process holds the lease or takes it over; (4) if the command is refused.
 */
export function withOperation<Value>(
  scope: OperationScope,
  { holder, say, interrupts, lease }: LeaseRequest,
  work: (held: HeldLease) => Promise<Value>,
): Promise<Value> {
  const clock = runnerClock();
  const now = (): number => clock.now();
  const { again } = scope.hints;
  const title = lease && leaseTitles[lease];
  const who = {
    holder,
    title,
    say,
    signal: interrupts.first,
    again,
    adviseOnHolder: (by: string) => adviseOnHolder(scope, by),
    statusCommand: scope.hints.other('status'),
    now,
  };
  return withLease(openLease(scope.records, now, lease), who, async (held) => {
    await admitCommand(scope, { isLeased: true });
    return work(held);
  });
}

/** The journal only improves the message, so a busy cluster is reported even if it cannot be read. */
async function adviseOnHolder({ records, hints }: OperationScope, holder: string): Promise<string> {
  const { progress } = (await observeCurrentRun(records).catch(() => null)) ?? {};
  const isRunner = progress?.phase.kind === 'running' && progress.runner?.by === holder;
  return isRunner ? adviseOnRunner(hints) : adviceOnHolder;
}

/** Wraps the engine's lease, so that a run too is admitted again once it holds the lease. A new run passes the last run that its plan saw, because its first write detects any later one. `recheck` tests the command's own conditions. */
export function guardLease(
  scope: OperationScope,
  lease: Lease,
  last?: ObservedRun,
  recheck?: () => Promise<void>,
): Lease {
  return {
    acquire: async (holder, ms) => {
      const answer = await lease.acquire(holder, ms);
      if (answer.kind === 'taken') return answer;
      try {
        await admitCommand(scope, { isLeased: true, ...(last && { last }) });
        await recheck?.();
      } catch (error) {
        await lease.release(answer.held).catch(() => undefined);
        throw error;
      }
      return answer;
    },
    renew: (held, ms) => lease.renew(held, ms),
    check: (held) => lease.check(held),
    release: (held) => lease.release(held),
  };
}

/**
 * Invalidates every run that was planned before now. Safety rule: an operation that changes the data calls it under the lease, after it has
 * recorded itself, because it may have finished again by the time that such a run takes the lease. `mark` must be unique. Returns `taken`
 * if the pointer has changed since `after` was read.
 */
export async function fenceRuns(
  { s3, place }: RunRecords,
  mark: string,
  after?: CurrentRun,
): Promise<'fenced' | 'taken'> {
  const pointer = new S3CurrentRun(s3, place);
  return pointer.fence(after ?? (await pointer.read()), mark);
}
