import { no, type Verdict } from '../../journal/verdict.js';
import type { Situation } from '../site.js';

/**
 * Halts an upgrade or a rollback that waits for healthy members during an alarm, which never clears by itself and may be blocking all writes.
 * Null without an alarm, and for a repair, which must be able to bring members back first.
 */
export function haltOnAlarm(on: Parameters<typeof no>[0], { observation, plan }: Situation): Verdict | null {
  const alarm = observation.service.unsafe.find(({ setting }) => setting === 'alarm');
  if (alarm === undefined || plan.forms === 'yes' || plan.intent === 'heal') return null;
  return no(on, `${alarm.node} has raised the alarm ${alarm.value}: ${alarm.because}`, { ...alarm });
}
