import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { RunRecords } from '../state/current-run.js';
import { recordSettingsEvent } from '../state/settings-record.js';
import { cautionLine } from '../messages/plan-lines.js';
import type { Runner } from './managed-cluster.js';
import { describeAcceptedLoss } from './state-at-risk.js';

/** Records the accepted loss of a `step` that has no journal of its own, among the changes of cluster settings. */
export async function recordAcceptedLoss(
  records: RunRecords,
  runner: Pick<Runner, 'acceptedLosses' | 'holder' | 'now' | 'say'>,
  step: string,
  { atRisk = [] }: Pick<ObservedService, 'atRisk'>,
): Promise<void> {
  for (const sentence of describeAcceptedLoss(atRisk, runner.acceptedLosses)) {
    const [says, at] = [`${step}. ${sentence}`, runner.now().toISOString()];
    await recordSettingsEvent(records, { kind: 'finished', says, by: runner.holder, at }, 'alone');
    runner.say(cautionLine(sentence));
  }
}
