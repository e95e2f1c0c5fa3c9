import { randomUUID } from 'node:crypto';
import type { Fact } from '@moult/rolling-upgrade/internal';
import { findBlocker } from '../../state/admit.js';
import { observeCurrentRun, journalOf, runUnderWay } from '../../state/current-run.js';
import { chooseStep, formatStep } from '../../state/next-step.js';
import type { Operation } from '../../state/operation.js';
import { readUnfinished } from '../../state/unfinished.js';
import { CommandStopped } from '../../messages/outcome.js';
import { type ControlRequest, controlRun, recordControl } from '../../rollout/control-run.js';
import { isOngoing } from '../../rollout/situation.js';
import { endResize } from '../../provisioned/rollout/end-resize.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { admitSession, assignCommand } from '../../provisioned/session/admit-session.js';
import { recordsOf, runnerOf, type ClusterSession } from '../../provisioned/session/cluster-session.js';
import type { StackRequest } from '../../provisioned/stack/stack-request.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { confirmEmptyVolumes } from './confirm-empty-volumes.js';
import type { RunControl } from './index.js';

/** Pauses, resumes or aborts the unfinished run of a provisioned cluster. An abort also ends a resize that has no run. */
export async function control(
  session: ClusterSession,
  request: ControlRequest,
  { format, onResized }: Pick<RunControl, 'format'> & Pick<StackRequest, 'onResized'> = {},
): Promise<void> {
  const cluster = await readProvisioned(session, { request: { onResized } });
  const { stack, situation, last } = cluster;
  if (request.kind === 'abort' && stack !== null) {
    const { operations } = assignCommand(session, 'abort');
    const all = await readUnfinished(operations, { kinds: ['restore', 'resize'], last });
    const isResizing = all.some(({ kind }) => kind === 'resize');
    const blocker = findBlocker(operations.request, all);
    if (blocker?.kind === 'restore' && (isOngoing(situation) || isResizing)) {
      const abandoning = await admitSession(session, 'abandon-run');
      await withClusterLease(abandoning, (leased) => abandonRun(leased.session, request));
      if (isResizing) await endResize(abandoning, stack, { onResized });
      throw describeAbandoned(session, blocker);
    }
    if (isResizing && !isOngoing(situation)) {
      await endResize(await admitSession(session, 'abort'), stack, { onResized });
      return;
    }
  }
  if (format !== undefined) await confirmEmptyVolumes(session, cluster, format);
  return controlRun(cluster, request);
}

/**
 * Ends the unfinished run in its journal alone. Safety rule: the engine's abort would start the member that the run has stopped, whose
 * data differs from that of the members that a restore has loaded. Call it under the lease.
 */
async function abandonRun(session: ClusterSession, request: ControlRequest): Promise<void> {
  const records = recordsOf(session);
  const before = await observeCurrentRun(records);
  const run = runUnderWay(before)?.run;
  if (run === undefined) return;
  const journal = journalOf(records, run);
  if (before.progress.phase.kind !== 'aborting') await recordControl(runnerOf(session), journal, request);
  const { entries, progress } = await observeCurrentRun(records);
  const left = Object.entries(progress.subjects).flatMap(([node, { stage }]) =>
    stage === 'out' ? [node] : [],
  );
  // Only a run's current runner may finish it.
  const facts: readonly Fact[] = [
    { kind: 'runner-attached', epoch: (progress.runner?.epoch ?? 0) + 1 },
    { kind: 'finished', outcome: 'aborted', left },
  ];
  for (const [offset, fact] of facts.entries()) {
    const entry = {
      seq: entries.length + offset,
      id: randomUUID(),
      at: session.now().getTime(),
      by: session.holder,
      fact,
    };
    if ((await journal.append(entry)) === 'taken')
      throw new Error('Another command has changed the journal of the run.');
  }
}

function describeAbandoned(session: ClusterSession, restore: Operation): CommandStopped {
  const step = chooseStep(restore, assignCommand(session, 'read').operations.request, [restore]);
  const lines = ['aborted without starting a member, because a restore is unfinished.'];
  return new CommandStopped('needs-operator', {
    lines,
    reasons: ['aborted'],
    next: formatStep(step, session.hints),
  });
}
