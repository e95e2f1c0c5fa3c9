import type { ScriptTarget } from '@moult/aws/internal';
import { openForObservation, SshPools } from '../provisioned/engine/open-cluster.js';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { readCurrentStackState, type MemberSession } from '../provisioned/session/cluster-session.js';
import { callMs, listRunningMembers } from './members.js';

/**
 * Runs `work` with an SSH target for each running instance of a cluster, or with none if there is no cluster. It takes no lease, so the
 * scripts must not change a member. Those that still run when `work` ends are abandoned.
 */
export async function withMemberScripts<Value>(
  session: MemberSession,
  deadlineMs: number,
  work: (targets: readonly ScriptTarget[]) => Promise<Value>,
): Promise<Value> {
  const stack = (await readCurrentStackState(session))?.description ?? null;
  if (stack === null) return work([]);
  await using sshPools = new SshPools(session.sshPools);
  const target = { ...(await buildConnectionTarget(session, stack)), sshPools };
  await using opened = openForObservation(target);
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, session.interrupts.first]);
  const targets = (await listRunningMembers(opened.observationPorts, stack)).map(({ name, instance }) => ({
    node: name,
    open: () => sshPools.to(target).open(instance, callMs),
    deadlineMs,
    signal,
    isLocked: false,
  }));
  try {
    return await work(targets);
  } finally {
    ended.abort();
  }
}
