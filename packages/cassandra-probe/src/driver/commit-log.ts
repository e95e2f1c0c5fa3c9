import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { MemberFacts } from '../client/facts.js';

const fact = 'commitlog_sync';

/** The fact that some member acknowledges writes before they are on its disk. Empty if none does. Pure. */
export function readSyncFact(
  reports: readonly Pick<MemberFacts, 'settings'>[],
): Pick<ObservedService, 'facts'> {
  const isPeriodic = reports.some(({ settings }) => settings.get('commitlog_sync') === 'periodic');
  return isPeriodic ? { facts: { [fact]: 'periodic' } } : {};
}

/** Announces the change of `commitlog_sync`, unless every member has made it. Pure. */
export function describeSyncedWrites({ facts }: ObservedService): readonly string[] {
  if (facts?.[fact] !== 'periodic') return [];
  return [
    'commitlog_sync changes from periodic to batch: a node acknowledges a write only once it is on disk, so each write waits for the volume. To keep periodic, set it in service.settings.',
  ];
}
