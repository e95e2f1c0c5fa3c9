import { settingsSchema } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type PollResult } from '@moult/service';
import { describeStall, type StalledNode } from '../diagnosis/stalled-volumes.js';
import { findLeader } from './decide-switchover.js';
import type { LeaderChange } from './switch-over.js';
import { type Switching, waitFor } from './transfer-leadership.js';

/** How long (ms) a failover may take: twice the 90 s that default timeouts need at most. */
const failoverMs = 180_000;

/**
 * Handles a switchover while a data volume is stalled. Such a leader cannot hand over, so this requests nothing, and waits for the failover
 * that the leader's own fence causes.
 * @throws {CommandFailed} (4) if no failover is under way; (3) if none happens, or the service elects another node than `candidate`.
 */
export async function leaveStalledLeader(
  cluster: Omit<Switching, 'settings'>,
  stalled: readonly StalledNode[],
  candidate: string | undefined,
): Promise<LeaderChange> {
  const { runner } = cluster;
  const switching = { ...cluster, settings: settingsSchema.parse(runner.settings ?? {}) };
  const status = runner.hints.other('status');
  const causes = stalled.map((one) => `${one.node} is not healthy: ${describeStall(one).message}.`);
  const from = stalled.find(({ fence }) => fence?.kind === 'due' || fence?.kind === 'fenced');
  const refusal = 'A switchover needs working volumes on all nodes, so nothing was changed.';
  if (from === undefined) throw CommandFailed.of('member-unhealthy', 4, [...causes, refusal], status);
  for (const cause of causes) runner.say(cause);
  const findSuccessor = async (): Promise<string | null> => {
    const leader = findLeader(await switching.observe());
    return leader === from.node ? null : leader;
  };
  // An earlier failover is not the switchover that was requested now.
  if (from.fence?.kind === 'fenced' && (await findSuccessor()) !== null)
    throw CommandFailed.of('member-unhealthy', 4, ['The failover has finished already.', refusal], status);
  const attempt = async (): Promise<PollResult<string>> => {
    const value = await findSuccessor();
    if (value !== null) return { kind: 'done', value };
    return { kind: 'not-yet', because: `${from.node} cannot hand over, so the others elect a leader.` };
  };
  const leader = await waitFor(switching, { what: 'the failover', deadlineMs: failoverMs }, attempt, () => {
    throw CommandFailed.of('deadline-exceeded', 3, `No member has taken over from ${from.node}.`, status);
  });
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
