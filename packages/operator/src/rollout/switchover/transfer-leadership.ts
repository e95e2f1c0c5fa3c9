import type { ServiceDriver } from '@moult/rolling-upgrade';
import {
  type Clock,
  deadlinesOf,
  type Outcome,
  type ObservedService,
  type Settings,
} from '@moult/rolling-upgrade/internal';
import {
  type ClusterConnection,
  CommandFailed,
  DeadlinePassed,
  poll,
  type PollResult,
  type ServiceDefinition,
} from '@moult/service';
import type { HeldLease } from '../../account/held-lease.js';
import type { Runner } from '../managed-cluster.js';
import { decideSwitchover, findLeader, listUnhealthy, type Transfer } from './decide-switchover.js';

/** A provisioned or adopted cluster, with open connections to its members. */
export interface Switching {
  readonly service: ServiceDefinition;
  readonly settings: Settings;
  readonly runner: Runner;
  readonly connection: ClusterConnection;
  readonly clock: Clock;
  /** Observes every member, and repeats that a few times while one is unhealthy. */
  readonly observe: () => Promise<ObservedService>;
}

/** A transfer that an observation allows. */
export interface CheckedTransfer extends Transfer {
  readonly kind: 'transfer';
  readonly seen: ObservedService;
  /** The driver, with the rules for the version that the members run. */
  readonly driver: ServiceDriver;
}

/** How the requests for a transfer have ended. Only the members can tell who leads afterwards. */
export type RequestEnd =
  | { readonly kind: 'moved' }
  | { readonly kind: 'refused' | 'timed-out'; readonly because: string };

/** The members' reports after a transfer. `problems` is empty if they are healthy and agree on the leader. */
export interface LeaderReport {
  readonly leader: string | null;
  readonly problems: readonly string[];
}

/** The timeout of one request (ms), shorter than the lease so that the request ends while the lease is held. */
const callMs = 30_000;

/** The shortest deadline of a transfer (ms). A service may first prepare the candidate for minutes, while the leader keeps serving. */
const minTransferMs = 300_000;

/**
 * Requests the transfer until the service acknowledges or refuses it, the members report another leader, or the deadline passes. Safety rule:
 * every request follows a new decision, because a member may have failed since the last one.
 */
export async function requestTransfer(
  switching: Switching,
  { from, to, driver }: CheckedTransfer,
  { still }: HeldLease,
): Promise<RequestEnd> {
  const { settings, clock, runner, observe } = switching;
  const attempt = async (): Promise<PollResult<RequestEnd>> => {
    const seen = await observe();
    if ((findLeader(seen) ?? from) !== from) return { kind: 'done', value: { kind: 'moved' } };
    const { traits } = driver.rules;
    const decision = decideSwitchover({ seen, traits, candidate: to, maxLag: settings.maxLag });
    if (decision.kind === 'refused') return { kind: 'not-yet', because: decision.because.join(' ') };
    await still();
    runner.interrupts.first.throwIfAborted();
    const call = { token: `switchover-${runner.holder}`, notAfter: clock.now() + callMs };
    return classifyOutcome(await driver.transferLeadership(from, to, call));
  };
  const deadlineMs = Math.max(minTransferMs, deadlinesOf(settings)['hand-over']);
  return waitFor(switching, { what: 'the transfer', deadlineMs }, attempt, (because) => ({
    kind: 'timed-out',
    because,
  }));
}

function classifyOutcome(outcome: Outcome): PollResult<RequestEnd> {
  if (outcome.kind === 'done') return { kind: 'done', value: { kind: 'moved' } };
  if (outcome.kind === 'refused') return { kind: 'done', value: outcome };
  return { kind: 'not-yet', because: outcome.because };
}

/** Waits until every member but `exempt` is healthy, and they agree on a leader. Returns their last report, also after the deadline. */
export function waitUntilHealthy(switching: Switching, exempt: string | undefined): Promise<LeaderReport> {
  let leader: string | null = null;
  const attempt = async (): Promise<PollResult<LeaderReport>> => {
    // A failed observation must not leave an earlier leader in the report.
    leader = null;
    const seen = await switching.observe();
    leader = findLeader(seen);
    const problems = listUnhealthy(seen, exempt);
    if (problems.length > 0) return { kind: 'not-yet', because: problems.join(' ') };
    if (leader === null) return { kind: 'not-yet', because: 'The members do not agree on a leader.' };
    return { kind: 'done', value: { leader, problems } };
  };
  const deadlineMs = deadlinesOf(switching.settings).prove;
  return waitFor(switching, { what: 'the members', deadlineMs }, attempt, (because) => ({
    leader,
    problems: [because],
  }));
}

/** Polls, and prints the reason for waiting whenever it changes. After the deadline, `onDeadline` turns the last reason into the result. */
export async function waitFor<Value>(
  { clock, runner, settings }: Switching,
  wait: { readonly what: string; readonly deadlineMs: number },
  attempt: () => Promise<PollResult<Value>>,
  onDeadline: (because: string) => Value,
): Promise<Value> {
  let last = '';
  const tell = (because: string): void => {
    if (because !== last) runner.say(`waiting for ${wait.what}: ${because}`);
    last = because;
  };
  try {
    return await poll(attempt, {
      ...wait,
      everyMs: settings.pollMs,
      signal: runner.interrupts.first,
      tell,
      isFatal: (error) => error instanceof CommandFailed,
      now: () => clock.now(),
      sleep: (ms) => clock.sleep(ms),
    });
  } catch (error) {
    if (error instanceof DeadlinePassed) return onDeadline(error.lastSeen);
    throw error;
  }
}
