import { findBlocker } from '../../state/admit.js';
import { describeOperation } from '../../state/describe-operation.js';
import { chooseStep, formatStep } from '../../state/next-step.js';
import { type Operation, runOf } from '../../state/operation.js';
import { readUnfinished } from '../../state/unfinished.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { assignCommand } from '../session/admit-session.js';
import { adviseExpiry } from './expired-certificates.js';
import type { ClusterSummary } from './summary.js';
import type { MemberSession } from '../session/cluster-session.js';

/**
 * The advice of `status` while an unfinished operation refuses every repair, or null. Expired certificates come first if they may be
 * replaced, because no operation can finish without them. A run has its own advice.
 */
export async function adviseWhileBlocked(
  session: MemberSession,
  summary: ClusterSummary | null,
): Promise<RepairAdvice | null> {
  const out = summary?.repair?.out ?? [];
  const { operations } = assignCommand(session, 'read');
  const { request, hints } = operations;
  const all = await readUnfinished(operations);
  const withoutRuns = all.filter((one) => one.kind === 'resize' || runOf(one) === null);
  const blocker =
    findBlocker({ ...request, command: 'replace' }, withoutRuns) ?? findRestoreToFinish(all, summary);
  if (blocker === undefined) return null;
  const expiry = await adviseExpiry(session);
  const wanted = expiry === null ? request : ({ ...request, command: 'replace-expired' } as const);
  if (expiry !== null && findBlocker(wanted, all) === undefined) return { ...expiry, out };
  const next = formatStep(chooseStep(blocker, wanted, all), hints);
  return { out, problems: [describeOperation(blocker)], next, comesFirst: true };
}

/** In its last stage, a restore still starts members and replaces lost instances itself. Only a member that runs and fails needs a repair. */
function findRestoreToFinish(
  all: readonly Operation[],
  summary: ClusterSummary | null,
): Operation | undefined {
  const kinds = summary?.nodes.flatMap(({ problems = [] }) => problems.map(({ kind }) => kind)) ?? [];
  if (
    kinds.some((kind) =>
      ['bad-setting', 'crashing', 'damaged-data', 'machine-fault', 'wrong-version'].includes(kind),
    )
  )
    return undefined;
  return all.find((one) => one.kind === 'restore' && one.entry.stage === 'finish');
}
