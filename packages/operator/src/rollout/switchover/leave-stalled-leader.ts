import { describeStall, settingsSchema, type StalledNode } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type PollResult } from '@moult/service';
import { findLeader, listUnhealthy } from './decide-switchover.js';
import type { LeaderChange } from './switch-over.js';
import { type Switching, waitFor } from './transfer-leadership.js';

/** How long (ms) a failover may take: twice the 90 s that default timeouts need at most. */
const failoverMs = 180_000;

const refusal = 'A switchover needs working volumes on all nodes, so nothing was changed.';

/**
 * Handles a switchover while a data volume is stalled. Such a leader cannot hand over, so this requests nothing, and waits for the failover
 * that the leader's own fence causes. Null if no volume is stalled, or the stall ends before the fence.
 * @throws {CommandFailed} (4) if no failover is under way; (3) if none happens, or the service elects another node than `candidate`.
 */
export async function leaveStalledLeader(
  cluster: Omit<Switching, 'settings'>,
  readStalls: () => Promise<readonly StalledNode[]>,
  candidate: string | undefined,
): Promise<LeaderChange | null> {
  const stalled = await readStalls();
  if (stalled.length === 0) return null;
  const { runner } = cluster;
  const switching = { ...cluster, settings: settingsSchema.parse(runner.settings ?? {}) };
  const status = runner.hints.other('status');
  const refuse = (causes: readonly string[]): CommandFailed =>
    CommandFailed.of('member-unhealthy', 4, [...causes, refusal], status);
  const from = stalled.find(({ fence }) => fence?.kind === 'due' || fence?.kind === 'fenced');
  if (from === undefined) throw refuse(stalled.map(describeCause));
  for (const one of stalled) runner.say(describeCause(one));
  // An earlier failover is not the switchover that was requested now.
  if (from.fence?.kind === 'fenced' && ![null, from.node].includes(findLeader(await switching.observe())))
    throw refuse(['The failover has finished already.']);
  const attempt = async (): Promise<PollResult<string>> => {
    const seen = await switching.observe();
    const value = findLeader(seen);
    if (value !== null && (value !== from.node || listUnhealthy(seen).length === 0))
      return { kind: 'done', value };
    const blocked = (await readStalls()).filter(({ fence }) => fence?.kind === 'blocked');
    if (blocked.length > 0) throw refuse(blocked.map(describeCause));
    return { kind: 'not-yet', because: `${from.node} cannot hand over, so the others elect a leader.` };
  };
  const leader = await waitFor(switching, { what: 'the failover', deadlineMs: failoverMs }, attempt, () => {
    throw CommandFailed.of('deadline-exceeded', 3, `No member has taken over from ${from.node}.`, status);
  });
  if (leader === from.node) return null;
  if (candidate !== undefined && candidate !== leader)
    throw CommandFailed.of(
      'not-converged',
      3,
      `The service has elected ${leader}, not ${candidate}.`,
      status,
    );
  runner.say(`done: ${leader} has taken over from ${from.node}`);
  return { previousLeader: from.node, leader };
}

function describeCause(stall: StalledNode): string {
  return `${stall.node} is not healthy: ${describeStall(stall).message}.`;
}
