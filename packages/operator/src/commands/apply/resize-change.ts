import { readVolumeNodes, removedNode } from '@moult/aws/internal';
import type { ClusterDescription, StackResize } from '@moult/cluster-stack/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { warnOfOutdatedBackup } from '../../backup/restorable-backups.js';
import { backUpBeforeChange } from '../../backup/backup.js';
import { openSsh, readRunningStack } from '../../backup/cluster-state.js';
import { reasonPlaceholder } from '../../messages/command-hints.js';
import { countKeptNodes, endResize } from '../../provisioned/rollout/end-resize.js';
import { type ProvisionedCluster, readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { countDnsNodes } from '../../provisioned/rollout/published-nodes.js';
import {
  type ClusterSession,
  readCurrentStackState,
  recordsOf,
  secretsOf,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { type StackState, volumesIn } from '../../provisioned/session/stack-state.js';
import { isPartialSize, omitNewNodes } from '../../provisioned/session/resize-state.js';
import { reportOutcome } from '../../messages/outcome.js';
import { admitSession, assignCommand } from '../../provisioned/session/admit-session.js';
import type { StackRequest } from '../../provisioned/stack/stack-request.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { explainNoBackup, keepsData } from '../../rollout/backup-choice.js';
import { planCluster } from '../../rollout/plan.js';
import { describeLastRun } from '../../rollout/status.js';
import { upgradeCluster } from '../../rollout/upgrade.js';
import { findMixedEdits } from './change-notes.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { type Deployed, readDeployment } from '../../state/deployment-record.js';
import { type Change, overrideCaution } from './plan-and-apply.js';
import { recordSize } from './record-deployment.js';
import { describeSshRule, ignoreMovedSsh, type PlanBasis } from './saved-plan.js';
import { loadRecordedSession } from '../../locate/recorded-sessions.js';

/** An existing cluster whose definition has another number of nodes, or whose resize is unfinished. */
interface Resizing {
  readonly cluster: DefinedCluster;
  readonly session: ClusterSession;
  readonly managed: ProvisionedCluster;
  readonly stack: ClusterDescription;
  readonly from: Deployed;
  readonly wanted: Deployed;
  readonly basis: PlanBasis;
  readonly readBasis: (leased: ClusterSession, state: StackState | null) => Promise<PlanBasis>;
}

/**
 * Reads the change that resizes a cluster. Modifies nothing.
 * @throws {CommandFailed} (4) if the resize is refused.
 */
export async function readResizeChange(given: Resizing): Promise<Change> {
  const { cluster, session, managed, stack, from, wanted, basis } = given;
  const { last } = managed;
  const resize = stack.resize ?? {
    from: stack.nodes.length,
    to: wanted.definition.nodes,
    after: last.pointer.record?.run ?? '',
    // Safety rule: the first apply precedes every check, so it withdraws no address.
    published: countDnsNodes(session.release.service, { to: wanted.definition.nodes }, stack.nodes.length),
  };
  const request: StackRequest = { resize, volumes: 'modified', onResized: recordSize };
  const isResume = stack.resize !== undefined;
  const hasRun =
    isResume && last.progress.plan?.resize !== undefined && last.pointer.record?.run !== resize.after;
  await refuseResize(given, resize, hasRun);
  // No definition has the size that an abort has left, so no rehearsal can start from it.
  const isPartial = isPartialSize(session, resize.from);
  return {
    cluster,
    say: session.say,
    basis,
    isResume,
    upgrade: isResume || isPartial ? null : { from: from.definition, to: wanted.definition },
    readBackupNeed: () =>
      Promise.resolve({
        isIrreversible: !hasRun && keepsData(session),
        whyNoBackup: hasRun ? 'an unfinished run is resumed' : explainNoBackup(cluster.service),
      }),
    plan: async () => {
      session.say(`definition: nodes: ${String(resize.from)} → ${String(resize.to)}`);
      session.say(cautionLine(requireCapability(cluster.service, 'resize').clients));
      session.say(cautionLine('After a resize, rollback undoes neither it nor the upgrade before it.'));
      const lostSettings = cluster.service.lostSettings?.resize;
      if (lostSettings !== undefined && resize.to > resize.from) session.say(cautionLine(lostSettings));
      await warnOfOutdatedBackup(session, wanted.definition);
      if (!hasRun) return planCluster(await readProvisioned(session, { request }));
      reportOutcome(session, describeLastRun(last, session.hints, cluster.service.roleNames));
      return { hasChanges: true, document: { roll: last.progress.plan } };
    },
    apply: async ({ verify, override, backup }): Promise<void> => {
      if (countKeptNodes(stack, last) === resize.to) {
        await endResize(assignCommand(session, 'resize'), stack, request);
        return;
      }
      await session.login();
      if (backup === true) await backUpBeforeResize(given, verify);
      const applying: StackRequest = {
        ...request,
        hasShownPlan: !isResume,
        beforeApply: async (leased, state) => verify(await readCurrentBasis(given, leased, state)),
      };
      return upgradeCluster(
        await readProvisioned(session, { request: applying }),
        override === undefined ? [] : [overrideCaution(override)],
      );
    },
    finish: () => Promise.resolve(),
  };
}

/** The backup precedes the Terraform apply that records the resize, because a recorded resize refuses repairs, also after a failed backup. */
async function backUpBeforeResize(given: Resizing, verify: (now: PlanBasis) => void): Promise<void> {
  const { cluster, session, wanted } = given;
  // Another command may have begun or changed something during the prompt.
  await admitSession(session, 'resize', { nodes: wanted.definition.nodes });
  verify(await readCurrentBasis(given, session, await readCurrentStackState(session)));
  const recorded = assignCommand(await loadRecordedSession(cluster, session), 'backup');
  await openSsh(recorded);
  await backUpBeforeChange(recorded, omitNewNodes(await readRunningStack(recorded)));
}

/** The current inputs of the plan. They ignore that the backup has opened SSH to this machine. */
async function readCurrentBasis(
  { basis, readBasis }: Resizing,
  session: ClusterSession,
  state: StackState | null,
): Promise<PlanBasis> {
  const ssh = describeSshRule(state, await readDeployment(recordsOf(session)));
  return ignoreMovedSsh(basis, { ...(await readBasis(session, state)), ...ssh });
}

async function refuseResize(given: Resizing, resize: StackResize, hasRun: boolean): Promise<void> {
  const { session, managed, stack, from, wanted } = given;
  // Only a resize applies another number of nodes, so any other run has another definition.
  const hasOtherDefinition = stack.resize === undefined;
  await admitSession(session, 'resize', { nodes: wanted.definition.nodes, hasOtherDefinition });
  const mixed = findMixedEdits(from.definition, wanted.definition, [
    ...(from.imageId === wanted.imageId ? [] : ['the image']),
    ...(stack.choices?.keyPair === session.config.keyPair ? [] : ['the key pair']),
  ]);
  if (mixed.length > 0) throw CommandFailed.of('resize-refused', 4, mixed);
  if (!hasRun) return refuseBeginning(given, resize);
  if ((countKeptNodes(stack, managed.last) ?? resize.to) !== resize.to) throw createAbortRefusal(session);
}

async function refuseBeginning({ cluster, session, stack }: Resizing, { to }: StackResize): Promise<void> {
  const { clients } = session;
  // Safety rule: a volume that an interrupted abort has retagged never gets a member.
  const nodes = await readVolumeNodes(clients.ec2Reads, [
    ...volumesIn(await readCurrentStackState(session)).values(),
  ]);
  if ([...nodes.values()].includes(removedNode)) throw createAbortRefusal(session);
  const refusals = await requireCapability(cluster.service, 'resize').check(
    secretsOf(session),
    omitNewNodes(stack),
    to,
  );
  if (refusals.length > 0) throw CommandFailed.of('resize-refused', 4, refusals);
}

function createAbortRefusal({ hints }: AccountSession): CommandFailed {
  return CommandFailed.of(
    'resize-unfinished',
    4,
    'The abort of a resize is unfinished.',
    hints.other('abort', reasonPlaceholder),
  );
}
