import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Intent, Observation, Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type LimitVerdict } from '@moult/service';
import { reasonPlaceholder } from '../../messages/command-hints.js';
import { observeCurrentRun } from '../../state/current-run.js';
import { recordsOf, type CommandSession, type ClusterSession } from '../session/cluster-session.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';
import { openObservedCluster } from './open-run.js';

/**
 * Safety rule: an upgrade or a rollback is refused if the data exceeds the limits of its image. Returns the observation to plan with: without
 * an alarm that {@link applyDataLimits} will clear, so that every other check still precedes the first change.
 * @throws {CommandFailed} (4)
 */
export async function checkDataLimits(
  session: ClusterSession,
  stack: ClusterDescription,
  { intent, seen }: { readonly intent: Intent; readonly seen: Observation },
): Promise<Observation> {
  const { cloud, service } = seen;
  const changesImage = cloud.instances.some(
    ({ state, image }) => state === 'running' && image !== stack.imageId,
  );
  // If no member responds, the planner refuses with better advice.
  if (!changesImage || service.members.every(({ answer }) => answer.kind === 'silent')) return seen;
  const verdict = await readVerdict(session, stack, intent);
  if (verdict.kind === 'fits') return seen;
  if (verdict.kind !== 'cures')
    throw CommandFailed.of(
      verdict.kind === 'refused' ? 'setting-refused' : 'member-unhealthy',
      4,
      verdict.because,
    );
  const members = service.members.map((one) =>
    one.answer.kind === 'silent' ? one : { ...one, answer: { ...one.answer, healthy: true } },
  );
  const unsafe = service.unsafe.filter(({ setting }) => setting !== 'alarm');
  return {
    ...seen,
    service: { ...service, members, unsafe, cautions: [verdict.says, ...(service.cautions ?? [])] },
  };
}

/**
 * Before a run begins or resumes: checks the limits again, because the data may have grown, and clears an alarm that they cure. The run's
 * own checks need a cluster that accepts writes.
 * @throws {CommandFailed} (4)
 */
export async function applyDataLimits(
  session: CommandSession,
  stack: ClusterDescription,
  { intent }: Pick<Plan, 'intent'>,
): Promise<void> {
  const verdict = await readVerdict(session, stack, intent);
  // A run stops no member while the others are unreachable, and may be needed to bring one back.
  if (verdict.kind === 'fits' || verdict.kind === 'unknown') return;
  const { phase, plan } = (await observeCurrentRun(recordsOf(session))).progress;
  // An abort replaces no further node, and is the way out of the refusal below.
  if (phase.kind === 'aborting') return;
  if (verdict.kind === 'refused') {
    const isResumed = plan !== null && phase.kind !== 'finished';
    const next = isResumed ? session.hints.other('abort', reasonPlaceholder) : undefined;
    throw CommandFailed.of('setting-refused', 4, verdict.because, next);
  }
  await withClusterLease(session, async (leased) => {
    const { service, serviceSettings = {} } = session.release;
    await using opened = await openObservedCluster(leased.session, stack);
    const context = { say: session.say, signal: leased.signals.leave };
    await service.provisioning?.limits?.clearAlarm(opened.reach, serviceSettings, context);
  });
}

async function readVerdict(
  session: ClusterSession,
  stack: ClusterDescription,
  intent: Intent,
): Promise<LimitVerdict> {
  const { service, serviceSettings } = session.release;
  const limits = service.provisioning?.limits;
  const keepsImage = intent !== 'upgrade' && intent !== 'rollback';
  if (limits === undefined || serviceSettings === undefined || keepsImage) return { kind: 'fits' };
  await using opened = await openObservedCluster(session, stack);
  return await limits.check(opened.reach, serviceSettings);
}
