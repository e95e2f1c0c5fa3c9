import { byInstance } from '../../model/index-of.js';
import type { ObservedInstance } from '../../model/observation.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { subjectOf } from '../../journal/progress.js';
import { oldInstances, type NodeSite } from '../site.js';
import { volumeReleased } from './volume.js';

/** Gate: no other instance of this node can write. Each is stopped, reports that its service is stopped and its data volume unmounted, or has lost both its address and the volume. */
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
  return oldInstances(here).filter((one) => one.state !== 'stopped' && !isQuiesced(here, one));
}

/**
 * Safety rule: an unreachable instance counts as fenced only once its address is moving and the cloud shows that it has lost the volume.
 * The move itself can cut the connection, for example that of the SSM Agent, whose traffic has the service address as its source.
 */
function hasLostAddressAndVolume(here: NodeSite): boolean {
  const move = subjectOf(here.progress, here.subject).steps['move-address'];
  return move !== undefined && move.kind !== 'started' && volumeReleased(here).kind === 'holds';
}

function isQuiesced(here: NodeSite, { id, state }: ObservedInstance): boolean {
  const { observation, plan } = here;
  const guest = byInstance(observation.guests).get(id);
  if (
    guest === undefined ||
    observation.at - guest.at > plan.settings.freshMs ||
    guest.answer.kind === 'silent'
  )
    return state === 'running' && hasLostAddressAndVolume(here);
  return guest.answer.service === 'stopped' && guest.answer.volume.kind === 'unmounted';
}
