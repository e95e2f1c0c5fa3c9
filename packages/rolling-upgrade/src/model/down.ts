import { byInstance, byNode, groupByNode } from './index-of.js';
import type { Observation } from './observation.js';

/**
 * Whether a node's member is known not to run: it does not respond, and each of its instances is stopped or reports that the service is not
 * running. An unreachable instance does not count, because its member may still serve clients. `except` is an instance to leave out.
 */
export function isDown(observation: Observation, node: string, except: string | null = null): boolean {
  const answer = byNode(observation.service.members).get(node)?.answer;
  if (answer?.kind === 'answered' || answer?.heard !== undefined) return false;
  const instances = groupByNode(observation.cloud.instances).get(node) ?? [];
  return instances.every(({ id, state }) => {
    if (id === except || (state !== 'running' && state !== 'pending')) return true;
    const guest = byInstance(observation.guests).get(id)?.answer;
    return guest?.kind === 'answered' && (guest.service === 'stopped' || guest.crash !== undefined);
  });
}
