import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed, type ExitCode, poll, type ServiceDefinition } from '@moult/service';
import { observeMembers, settledStack } from '../backup/cluster-state.js';
import type { Problem } from '../definition/problems.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { cautionLine } from '../render/plan-lines.js';

/** How long the members may take to become healthy between two steps (ms). */
const healthyMs = 900_000;

/** The mistakes in `clusterSettings` and `pointInTimeRecovery`. Pure. */
export function findDatabaseProblems(
  { clusterSettings, pointInTimeRecovery, service, image }: ResolvedCluster,
  { name, provisioning, backup }: ServiceDefinition,
): readonly Problem[] {
  const message = `is not supported for ${name}: remove it`;
  const settings = (): readonly Problem[] =>
    provisioning?.clusterSettings
      ?.validate(clusterSettings ?? {})
      .map((one) => ({ ...one, key: `clusterSettings.${one.key}` })) ?? [{ key: 'clusterSettings', message }];
  const debian = image.debian ?? Number(/^debian-(\d+)-/.exec(image.base?.name ?? '')?.[1]);
  const conflict = backup?.archive?.findConflict(service.version, Object.keys(service.settings), debian);
  return [
    ...(clusterSettings ? settings() : []),
    ...(pointInTimeRecovery && conflict !== null
      ? [{ key: 'pointInTimeRecovery', message: conflict ?? message }]
      : []),
  ];
}

/**
 * Prints how the members differ from the definition's `clusterSettings`, and returns whether they do or may.
 * @throws {CommandFailed} (4) if they could not run with these settings.
 */
export async function planClusterSettings(session: ClusterSession): Promise<boolean> {
  const { service, clusterSettings: wanted } = session.release;
  const support = service.provisioning?.clusterSettings;
  if (wanted === undefined || support === undefined) return false;
  try {
    await using opened = await openObservedCluster(session, await settledStack(session));
    const changes = await support.listChanges(opened.reach, wanted);
    if (changes.length === 0) return false;
    for (const change of changes) session.say(`cluster setting ${change}`);
  } catch (error) {
    if (error instanceof CommandFailed && error.reasons.includes('setting-refused')) throw error;
    session.say(`clusterSettings are compared with the members last: ${errorMessage(error)}`);
  }
  session.say(cautionLine('A changed cluster setting restarts the members in turn, which pauses writes.'));
  return true;
}

/** Gives the members the definition's `clusterSettings`, if the command before has succeeded. Each step follows from their state, so it can be repeated. */
export async function applyClusterSettings(session: ClusterSession, before: ExitCode): Promise<ExitCode> {
  if (before !== 0 || session.release.clusterSettings === undefined) return before;
  await session.interrupts
    .until('before the next restart', () => withClusterLease(session, performSteps))
    .catch((error: unknown) => {
      if (error instanceof CommandFailed || error instanceof DOMException) throw error;
      throw CommandFailed.of(
        'member-unhealthy',
        3,
        `clusterSettings are not applied. ${errorMessage(error)}`,
        session.typed.other('status'),
      );
    });
  return 0;
}

async function performSteps(leased: LeasedSession): Promise<void> {
  const { session, signals } = leased;
  const { service, clusterSettings: wanted = {} } = session.release;
  const stack = await settledStack(session);
  await using opened = await openObservedCluster(session, stack);
  const isFatal = (error: unknown): boolean => error instanceof CommandFailed;
  const options = {
    what: 'the members',
    everyMs: 1_000,
    deadlineMs: healthyMs,
    signal: signals.leave,
    isFatal,
  };
  // One step stores the settings, and a member restarts once for the limits that rise and once for those that fall.
  for (let steps = 0; steps <= 2 * stack.nodes.length + 1; steps += 1) {
    const step = await poll(async () => {
      // Safety rule: a member restarts only while all are healthy.
      const healthy = (await observeMembers(opened.eyes, stack)).filter((one) => one.healthy);
      if (healthy.length < stack.nodes.length) return { kind: 'not-yet', because: 'not all are healthy' };
      return {
        kind: 'done',
        value: await service.provisioning?.clusterSettings?.findStep(opened.reach, wanted),
      };
    }, options);
    if (step == null) return;
    await leased.still();
    session.say(`cluster settings: ${step.says}`);
    await step.perform();
  }
  throw new Error('The members still have other values after their restarts.');
}
