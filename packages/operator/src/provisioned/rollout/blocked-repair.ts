import { findBlocker } from '../../state/admit.js';
import { describeOperation } from '../../state/describe-operation.js';
import { chooseStep, formatStep } from '../../state/next-step.js';
import { runOf } from '../../state/operation.js';
import { readUnfinished } from '../../state/unfinished.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { assignCommand } from '../session/admit-session.js';
import { adviseExpiry } from './expired-certificates.js';
import type { MemberSession } from '../session/cluster-session.js';

/**
 * The advice of `status` while an unfinished operation refuses every repair, or null. Expired certificates come first if they may be
 * replaced, because no operation can finish without them. A run has its own advice. `out` are the nodes that are not healthy voters.
 */
export async function adviseWhileBlocked(
  session: MemberSession,
  out: readonly string[],
): Promise<RepairAdvice | null> {
  const { operations } = assignCommand(session, 'read');
  const { request, hints } = operations;
  const all = await readUnfinished(operations);
  const withoutRuns = all.filter((one) => one.kind === 'resize' || runOf(one) === null);
  const blocker = findBlocker({ ...request, command: 'replace' }, withoutRuns);
  if (blocker === undefined) return null;
  const expiry = await adviseExpiry(session);
  const wanted = expiry === null ? request : ({ ...request, command: 'replace-expired' } as const);
  if (expiry !== null && findBlocker(wanted, all) === undefined) return { ...expiry, out };
  const next = formatStep(chooseStep(blocker, wanted, all), hints);
  return { out, problems: [describeOperation(blocker)], next, comesFirst: true };
}
