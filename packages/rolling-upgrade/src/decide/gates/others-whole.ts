import { electing, isElecting, isHealthyVoter } from '../../model/health.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { excused, expectedMembers, type NodeSite } from '../site.js';
import { haltOnAlarm } from './active-alarm.js';

/**
 * Gate: every other member is healthy, so that at most one is down at a time. Members that were already unhealthy at planning time are
 * exempt until they are replaced.
 */
export function othersWhole(here: NodeSite): Verdict {
  const { observation, plan, node } = here;
  const exempt = excused(here);
  const away = expectedMembers(here).filter(
    (name) =>
      name !== node.name && !exempt.has(name) && !isHealthyVoter(observation, name, plan.settings.freshMs),
  );
  if (away.length === 0) return holds('others-whole', 'no other node is out');
  const alarmed = haltOnAlarm('others-whole', here);
  if (alarmed !== null) return alarmed;
  if (isElecting(observation, plan.settings.freshMs)) return notYet('others-whole', electing, { away });
  const rule = here.move.wave === undefined ? 'only one member may be out' : 'only this wave may be out';
  return notYet('others-whole', `${away.join(', ')} not healthy; ${rule}`, { away });
}
