import type { LookPorts, MemberSeen } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { lastAnswer } from '../program/last-answer.js';

/** A member that has its data back is healthy within this, or somebody has to look (ms). */
const provedMs = 300_000;

/** So many looks in a row find every member healthy before the next one is stopped. */
const passes = 3;

/** Between two looks lies at least half of this (ms). */
const everyMs = 2_000;

/** What moves the data of one node after the other. */
export interface MoveSteps {
  readonly look: Pick<LookPorts, 'clock' | 'driver'>;
  /** All nodes of the cluster, by name. */
  readonly all: readonly string[];
  /** Rejects when somebody else is at work on the cluster. */
  readonly still: () => Promise<void>;
  /** Ends the waiting; a member that is out stays so, and the same command goes on. */
  readonly stop: AbortSignal;
  /** Stops a member, moves its data, and starts it again. */
  readonly move: (node: string) => Promise<void>;
}

/**
 * Moves the data of these nodes in this order. A member is stopped only while all members are healthy, and must come back as the member that it was.
 * @throws {CommandFailed} (3) that names who is not healthy, or who came back as another.
 */
export async function moveOneByOne(order: readonly string[], turns: MoveSteps): Promise<void> {
  for (const node of order) {
    const was = memberOf(await allHealthy(turns), node);
    await turns.still();
    await turns.move(node);
    const is = memberOf(await allHealthy(turns), node);
    if (is === undefined || was !== is)
      throw CommandFailed.of(
        'member-changed',
        3,
        `${node} came back as member ${is ?? '?'}, and was ${was ?? '?'}.`,
      );
  }
}

/** Waits until every member is a healthy voter, several times in a row. */
async function allHealthy({ look, all, stop }: MoveSteps): Promise<readonly MemberSeen[]> {
  const { clock, driver } = look;
  let row = 0;
  const { members, unhealthy } = await lastAnswer(
    async () => {
      const seen = await driver.look(all);
      const notWell = seen.members.filter(({ answer }) => answer.kind === 'silent' || !answer.healthy);
      row = notWell.length === 0 ? row + 1 : 0;
      return { members: seen.members, unhealthy: notWell.map(({ node }) => node) };
    },
    () => row === passes,
    {
      what: 'healthy members',
      everyMs,
      deadlineMs: provedMs,
      signal: stop,
      now: () => clock.now(),
      sleep: (ms) => clock.sleep(ms),
    },
  );
  if (row === passes) return members;
  const because =
    row > 0 ? 'Members have only just become healthy' : `${unhealthy.join(', ')} are not healthy`;
  throw CommandFailed.of('member-unhealthy', 3, `${because}, so no other member is stopped.`);
}

function memberOf(members: readonly MemberSeen[], name: string): string | undefined {
  const answer = members.find(({ node }) => node === name)?.answer;
  return answer?.kind === 'answered' ? answer.member : undefined;
}
