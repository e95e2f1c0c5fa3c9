import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed, type ServiceDefinition } from '@moult/service';
import { readRunningStack } from '../backup/cluster-state.js';
import type { Problem } from '../definition/problems.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { describeOperation } from '../operations/describe-operation.js';
import { readSettingsChange, replaySettings } from '../operations/settings-record.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { type ClusterSession, recordsOf } from '../provisioned/session/cluster-session.js';
import { cautionLine } from '../render/plan-lines.js';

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
  if (support === undefined) return false;
  const change = replaySettings(await readSettingsChange(recordsOf(session)));
  if (change !== null) session.say(describeOperation({ kind: 'settings', change }));
  if (wanted === undefined) return change !== null;
  try {
    await using opened = await openObservedCluster(session, await readRunningStack(session));
    const changes = await support.listChanges(opened.reach, wanted);
    if (changes.length === 0) return change !== null;
    for (const line of changes) session.say(`cluster setting ${line}`);
  } catch (error) {
    if (error instanceof CommandFailed && error.reasons.includes('setting-refused')) throw error;
    session.say(`clusterSettings are compared with the members last: ${errorMessage(error)}`);
    session.say('Only if one differs then do the members restart in turn, which pauses writes.');
    return true;
  }
  session.say(
    cautionLine(
      'A changed cluster setting restarts the members in turn, which pauses writes. Checks apply as in an upgrade.',
    ),
  );
  return true;
}
