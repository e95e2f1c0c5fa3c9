import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type ClusterConnection,
  type ClusterSettingsSupport,
  CommandFailed,
  type ConfiguredSettings,
  type Reason,
  type ServiceDefinition,
} from '@moult/service';
import { readRunningStack } from '../backup/cluster-state.js';
import type { Problem } from '../definition/problems.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { describeOperation } from '../state/describe-operation.js';
import { readSettingsChange, replaySettings } from '../state/settings-record.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { recordsOf, type ClusterSession } from '../provisioned/session/cluster-session.js';
import { cautionLine } from '../messages/plan-lines.js';
import { describeAcceptedLoss, refuseLoss } from '../rollout/state-at-risk.js';
import { mergeClusterSettings } from './defined-release.js';

/** The mistakes in `clusterSettings`, `logicalSlots` and `pointInTimeRecovery`. Pure. */
export function findDatabaseProblems(
  definition: ResolvedCluster,
  { name, provisioning, backup }: ServiceDefinition,
): readonly Problem[] {
  const { pointInTimeRecovery, service, image } = definition;
  const message = `is not supported for ${name}: remove it`;
  const support = provisioning?.clusterSettings;
  const given = (['clusterSettings', 'logicalSlots'] as const).filter((key) => definition[key] !== undefined);
  const debian = image.debian ?? Number(/^debian-(\d+)-/.exec(image.base?.name ?? '')?.[1]);
  const conflict = backup?.archive?.findConflict(service.version, Object.keys(service.settings), debian);
  return [
    ...(support ? findSettingProblems(definition, support) : given.map((key) => ({ key, message }))),
    ...(pointInTimeRecovery && conflict !== null
      ? [{ key: 'pointInTimeRecovery', message: conflict ?? message }]
      : []),
  ];
}

function findSettingProblems(
  definition: ResolvedCluster,
  support: ClusterSettingsSupport,
): readonly Problem[] {
  const settings = mergeClusterSettings(definition);
  if (settings === undefined) return [];
  const invalid = support.validate(settings);
  const overridden = Object.keys(definition.service.settings)
    .map((key) => key.toLowerCase())
    .filter((key) => Object.hasOwn(settings, key) && !invalid.some((one) => one.key === key))
    .map((key) => ({
      key,
      message: 'is also in service.settings, and the image would override it: remove one of them',
    }));
  return [...invalid, ...overridden].map(({ key, message }) => ({
    key: key.startsWith('logicalSlots') ? key : `clusterSettings.${key}`,
    message,
  }));
}

/** The refusals that end a plan. Any other failure only postpones the comparison. */
const refusals: readonly Reason[] = ['setting-refused', 'state-at-risk'];

/**
 * Prints how the members differ from the definition's `clusterSettings`, and returns whether they do or may.
 * @throws {CommandFailed} (4) if they could not run with these settings, or would lose state.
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
    const { changes, cautions, atRisk } = await readSettingsPlan(support, opened.reach, wanted);
    refuseLoss(atRisk, session.acceptedLosses);
    for (const line of changes) session.say(`cluster setting ${line}`);
    for (const line of [...cautions, ...describeAcceptedLoss(atRisk, session.acceptedLosses)])
      session.say(cautionLine(line));
    return changes.length > 0 || change !== null;
  } catch (error) {
    if (error instanceof CommandFailed && error.reasons.some((one) => refusals.includes(one))) throw error;
    session.say(`clusterSettings are compared with the members last: ${errorMessage(error)}`);
    session.say('Only if one differs then may the members restart in turn, which pauses writes.');
    return true;
  }
}

async function readSettingsPlan(
  support: ClusterSettingsSupport,
  connection: ClusterConnection,
  wanted: ConfiguredSettings,
): ReturnType<NonNullable<ClusterSettingsSupport['plan']>> {
  if (support.plan !== undefined) return support.plan(connection, wanted);
  const changes = await support.listChanges(connection, wanted);
  const caution =
    'A changed cluster setting restarts the members in turn, which pauses writes. Checks apply as in an upgrade.';
  return { changes, cautions: changes.length === 0 ? [] : [caution], atRisk: [] };
}
