import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { MemberFacts } from '../gather/observation.js';
import type { ClusterOrigin } from '../health/printed-commands.js';
import { readDeclaredSlots } from './declared.js';
import {
  findSlotsAtRisk,
  findUnconvertedSlots,
  listSlotAlerts,
  type SlotHolder,
  warnOfOlderImage,
} from './risks.js';

/** Evaluates the logical slots of the members that responded. `leader` is null if they agree on no primary. Pure. */
export function judgeSlots(
  members: readonly MemberFacts[],
  leader: MemberFacts | null,
  origin: ClusterOrigin,
): Pick<ObservedService, 'atRisk'> & Required<Pick<ObservedService, 'alerts' | 'cautions'>> {
  const holders = members.map(({ patroni, database, slots }): SlotHolder => ({
    node: patroni.name,
    isPrimary: !database.recovering,
    ...(slots ?? { slots: [], sendsFeedback: true, fetchesFiles: true }),
  }));
  const declared = readDeclaredSlots((leader ?? members[0])?.settings ?? {});
  const unsafe = findSlotsAtRisk(holders, declared, origin);
  const atRisk = [...unsafe, ...findUnconvertedSlots(declared)];
  const alerts = listSlotAlerts(holders, declared, leader?.database.position ?? 0, origin);
  return {
    ...(atRisk.length > 0 && { atRisk }),
    alerts,
    cautions: [
      ...unsafe.map(({ says }) => says),
      ...alerts.map(({ message }) => message),
      ...(origin === 'created' ? warnOfOlderImage(holders, declared) : []),
    ],
  };
}
