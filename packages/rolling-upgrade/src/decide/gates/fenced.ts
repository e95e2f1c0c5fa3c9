import { byInstance } from '../../model/index-of.js';
import type { ObservedInstance, Observation } from '../../model/observation.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { oldInstances, type NodeSite } from '../site.js';

/** Gate: no other instance of this node can write. Each is stopped, or reports that its service is stopped and its data volume unmounted. */
export function fenced(here: NodeSite): Verdict {
  const loose = unfenced(here).map((one) => one.id);
  if (loose.length === 0) return holds('fenced', 'the old member can no longer write to the data volume');
  return notYet('fenced', `${loose.join(', ')} may still write`, { loose });
}

/**
 * The node's old instances that may still write. One that is shutting down counts until it is terminated: its service may run for several
 * more seconds, and the EC2 state does not show what has been flushed to disk.
 */
export function unfenced(here: NodeSite): readonly ObservedInstance[] {
  const { freshMs } = here.plan.settings;
  return oldInstances(here).filter(
    (one) => one.state !== 'stopped' && !isQuiesced(here.observation, one.id, freshMs),
  );
}

function isQuiesced(observation: Observation, instance: string, freshMs: number): boolean {
  const guest = byInstance(observation.guests).get(instance);
  if (guest === undefined || observation.at - guest.at > freshMs || guest.answer.kind === 'silent')
    return false;
  return guest.answer.service === 'stopped' && guest.answer.volume.kind === 'unmounted';
}
