import {
  listDowntime,
  type ObservationPorts,
  type ObservedMember,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { pollForLastAnswer } from '../account/last-answer.js';
import { refuseDowntime } from '../rollout/accepted-downtime.js';
import { refuseLoss, selectLost } from '../rollout/state-at-risk.js';

/** Deadline for a member to become healthy after its move (ms). After that the operator must investigate. */
const provedMs = 300_000;

/** Consecutive healthy observations required before the next member is stopped. */
const passes = 3;

/** The polling interval (ms); jitter may halve it. */
const everyMs = 2_000;

/** The dependencies of {@link moveOneByOne}. */
export interface MoveSteps {
  readonly observationPorts: Pick<ObservationPorts, 'clock' | 'driver'>;
  /** All nodes of the cluster, by name. */
  readonly all: readonly string[];
  /** How long all members must stay healthy before the next one is stopped (ms). Set for services that are slow to report pending writes. */
  readonly settleMs?: number | undefined;
  /** True if the service declares that its members report no id. */
  readonly lacksMemberId?: boolean;
  /** The names of the data that may be unavailable while a member is stopped. */
  readonly acceptedDowntime?: readonly string[] | undefined;
  /** The names of the state that may be lost. */
  readonly acceptedLosses?: readonly string[] | undefined;
  /** Rejects if the lease was lost. */
  readonly still: () => Promise<void>;
  /** Aborts the wait for healthy members. A stopped member stays stopped until the command is run again. */
  readonly stop: AbortSignal;
  /** Stops a member, moves its data, and starts it again. `seen` is the observation that allowed the stop. */
  readonly move: (node: string, seen: ObservedService) => Promise<void>;
}

/**
 * Moves the nodes' data in the given order. A member is stopped only while all members are healthy, and must return with the same identity.
 * @throws {CommandFailed} (3) that names the unhealthy members, or the member whose identity changed; (4) if downtime or a loss is not accepted.
 */
export async function moveOneByOne(order: readonly string[], turns: MoveSteps): Promise<void> {
  for (const [at, node] of order.entries()) {
    const seen = await waitUntilAllHealthy(turns, node);
    refuseLoss(selectLost(seen.atRisk ?? [], null), turns.acceptedLosses);
    refuseDowntime(listDowntime(seen, order.slice(at)), turns.acceptedDowntime ?? []);
    const previous = memberOf(seen, node);
    await turns.still();
    await turns.move(node, seen);
    const is = memberOf(await waitUntilAllHealthy(turns), node);
    if ((is === undefined && turns.lacksMemberId !== true) || previous !== is)
      throw CommandFailed.of(
        'member-changed',
        3,
        `${node} restarted with the member ID ${is ?? '?'} instead of ${previous ?? '?'}.`,
      );
  }
}

/** Waits until every member is a healthy voter, several times in a row, and the service allows `next` to stop. */
async function waitUntilAllHealthy(
  { observationPorts, all, stop, settleMs = 0 }: MoveSteps,
  next?: string,
): Promise<ObservedService> {
  const { clock, driver } = observationPorts;
  let [row, since] = [0, 0];
  const isSettled = (): boolean => row >= passes && clock.now() - since >= settleMs;
  const { last, unhealthy, blockers } = await pollForLastAnswer(
    async () => {
      const seen = await driver.look(all);
      const notWell = seen.members.filter((member) => !isReady(member, seen));
      const reasons = seen.members.flatMap(({ node, answer }) =>
        node === next && answer.kind === 'answered' ? (answer.stopBlockers ?? []) : [],
      );
      row = notWell.length + reasons.length === 0 ? row + 1 : 0;
      if (row === 1) since = clock.now();
      return { last: seen, unhealthy: notWell.map(({ node }) => node), blockers: reasons };
    },
    isSettled,
    {
      what: 'healthy members',
      everyMs,
      deadlineMs: provedMs,
      signal: stop,
      now: () => clock.now(),
      sleep: (ms) => clock.sleep(ms),
    },
  );
  if (isSettled()) return last;
  if (blockers.length > 0)
    throw CommandFailed.of(
      'member-unhealthy',
      3,
      `${next ?? ''} is not safe to stop: ${blockers.join('; ')}.`,
    );
  const because =
    row > 0
      ? 'Members have only just become healthy'
      : `${unhealthy.join(', ')} ${unhealthy.length === 1 ? 'is' : 'are'} not healthy`;
  throw CommandFailed.of('member-unhealthy', 3, `${because}, so no other member is stopped.`);
}

/** Whether a member is healthy. In a leaderless service, every peer must also see it as up, and it must have caught up. */
function isReady({ node, answer }: ObservedMember, { members, waitsFor = [] }: ObservedService): boolean {
  if (answer.kind === 'silent' || !answer.healthy) return false;
  const views = members.map((peer) => (peer.answer.kind === 'answered' ? peer.answer.sees : undefined));
  return (
    views.every((sees) => sees?.includes(node) ?? true) &&
    [...waitsFor, ...(answer.waitsFor ?? [])].length === 0
  );
}

function memberOf({ members }: ObservedService, name: string): string | undefined {
  const answer = members.find(({ node }) => node === name)?.answer;
  return answer?.kind === 'answered' ? answer.member : undefined;
}
