import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Call, ImageCheck, Outcome } from '@moult/rolling-upgrade/internal';
import type { Answered } from '../health/judge-report.js';
import { runAtLeader, type Limits } from './at-leader.js';
import { findLeader, type LeaderFound } from './find-leader.js';
import { observe } from './observe.js';
import type { BackupVerdict, LeaderClaim, Leadership, MemberOperations } from './operations.js';
import type { DriverContext } from './options.js';
import { outcomeOfError } from './outcome.js';
import { Saves } from './saves.js';

type Context<Client> = Omit<DriverContext<Client>, 'snapshots'>;

/**
 * Builds a driver from a service's operations. It adds the rules that hold for every service: deadlines, the lease check, the check of a
 * member's identity, and the verification of a leadership transfer. `context` comes from `contextOf`.
 */
export function driverFrom<Client, Facts extends Answered, Sentinels, Claim extends LeaderClaim>(
  context: Context<Client>,
  operations: MemberOperations<Client, Facts, Sentinels, Claim>,
): ServiceDriver {
  return {
    ...changesFrom(context, operations),
    look: (nodes, focus) => observe(context, operations.observer, nodes, focus?.maxLag),
  };
}

/** Builds all of a driver except `look`, for a service that observes its members in another way. */
export function changesFrom<Client, Claim extends LeaderClaim>(
  context: Context<Client>,
  operations: Omit<MemberOperations<Client, Answered, unknown, Claim>, 'observer'>,
): Omit<ServiceDriver, 'look'> {
  const { leadership, removalGuard: guard, backup, isTransient } = operations;
  const saves = new Saves<BackupVerdict>();
  const download = new DownloadProgress();

  const change = (
    call: Call,
    act: (leader: LeaderFound<Client, Claim>, limits: Limits) => Promise<Outcome>,
  ): Promise<Outcome> =>
    runAtLeader(
      context,
      call,
      {
        find: (signal) => findCurrentLeader(context, leadership, signal),
        outcomeOf: (error) => outcomeOfError(error, isTransient),
      },
      (leader, limits) => {
        // Check the cluster's lease again, because it may have expired during the search for the leader.
        limits.beforeSend();
        return act(leader, limits);
      },
    );

  return {
    rules: context.rules,
    ...bindImageCheck(context, operations.checkImage),
    transferLeadership: async (from, to, call) => {
      if (context.rules.traits.leadership === 'election')
        return { kind: 'refused', because: leadership.unsupported ?? 'leadership cannot be transferred' };
      return change(call, async (leader, limits) => {
        if (leader.node !== from) return done({ leader: leader.node });
        const transfer = await leadership.transfer(leader, to, limits);
        return transfer === 'requested'
          ? verifyTransfer(context, leadership, { leader, to }, limits)
          : transfer;
      });
    },
    saveSnapshot: (plan, node, call) =>
      change(call, async ({ client }, limits) => {
        const entry = { key: `${context.prefix}${plan}/${node}`, value: `${plan} ${node}` };
        const sentinel = await operations.writeSentinel(client, entry, limits);
        if (typeof sentinel !== 'number') return sentinel;
        if (backup === undefined) return done({ index: sentinel, sentinel });
        const name = `${plan}-${node}`;
        // The backup runs without this call's deadline, so that a large download continues in the background and a later call collects its
        // result.
        const begin = (): Promise<BackupVerdict> =>
          backup(
            client,
            { name, atLeast: sentinel },
            { beforeSend: limits.beforeSend, onProgress: download.note },
          );
        const verdict = await saves.next(name, begin, limits.signal);
        return verdict === null ? download.outcome() : backupOutcome(verdict, sentinel);
      }),
    setGuard: async (found, call) =>
      guard === undefined ? done() : change(call, (leader, limits) => guard.set(leader, found, limits)),
    restoreGuard: async (settings, call) =>
      guard === undefined
        ? done()
        : change(call, (leader, limits) => guard.restore(leader, settings, limits)),
  };
}

function bindImageCheck<Client>(
  context: Context<Client>,
  check: ((client: Client) => Promise<ImageCheck>) | undefined,
): Pick<ServiceDriver, 'checkImage'> {
  if (check === undefined) return {};
  return { checkImage: (node) => context.connect(node, AbortSignal.timeout(context.callMs)).then(check) };
}

/**
 * Finds the leader. A member that claims to lead counts only if it also reports the expected node name, because a tunnel can lead to the
 * wrong instance.
 */
function findCurrentLeader<Client, Claim extends LeaderClaim>(
  context: Context<Client>,
  leadership: Leadership<Client, Claim>,
  signal: AbortSignal,
): Promise<LeaderFound<Client, Claim> | null> {
  return findLeader(context, signal, async (client, limits, node) => {
    const claim = await leadership.claim(client, limits);
    return claim?.name === node ? claim : null;
  });
}

/**
 * Verifies that leadership has moved. A service may acknowledge a transfer that never happens, so it counts as done only once it is
 * observed.
 */
async function verifyTransfer<Client, Claim extends LeaderClaim>(
  context: Context<Client>,
  leadership: Leadership<Client, Claim>,
  { leader, to }: { readonly leader: LeaderFound<Client, Claim>; readonly to: string },
  limits: Limits,
): Promise<Outcome> {
  if (leadership.confirmedBy === 'old-leader') {
    const claim = await leadership.claim(leader.client, limits);
    return claim === null ? done({ leader: to }) : { kind: 'again', because: `${leader.node} still leads` };
  }
  const current = await findCurrentLeader(context, leadership, limits.signal);
  if (current?.node === to) return done({ leader: to });
  return { kind: 'again', because: `the leader is ${current?.node ?? 'unknown'}, not ${to}` };
}

/** Tells the engine whether an unfinished download has received data since the last call. */
class DownloadProgress {
  #hasMoved = false;

  readonly note = (): void => {
    this.#hasMoved = true;
  };

  outcome(): Outcome {
    const moved = this.#hasMoved ? ({ isDownloading: true } as const) : {};
    this.#hasMoved = false;
    return { kind: 'again', because: 'the snapshot is still downloading', ...moved };
  }
}

function backupOutcome(verdict: BackupVerdict, sentinel: number): Outcome {
  if (verdict.kind === 'bad') return done({ inspected: verdict.because, index: sentinel });
  return done({ inspected: 'yes', index: verdict.index, sentinel, ...verdict.details });
}
