import { isShort, seenUp, weakestGroup } from '../model/groups.js';
import type { Refusal } from './refusal.js';
import { isSelected, type RepairRequest } from './repair.js';
import type { ServiceRules } from './service-rules.js';
import { hasLeader } from './traits.js';

type Request = RepairRequest & { readonly rules: ServiceRules };

/** Whether replica groups decide which nodes may be down, instead of a majority of all nodes. */
export function usesGroups({ rules, observation }: Pick<Request, 'observation' | 'rules'>): boolean {
  return !hasLeader(rules.traits) && observation.service.groups !== undefined;
}

/**
 * Safety rule: every replica group must survive the absence of each node that the plan may stop, together with the nodes that are
 * unhealthy already. A repair of a member that is known to be down stops nothing.
 */
export function groupsTooSmall(request: Request): readonly Refusal[] {
  const { release, observation, states, only } = request;
  if (!usesGroups(request)) return [];
  const names = states.map(({ spec }) => spec.name);
  const up = seenUp(observation, names, release.settings.freshMs);
  const stopped = states.filter(
    (state) =>
      isSelected(request, state) && state.health !== 'absent' && !(state.isDown && only !== undefined),
  );
  // The plan replaces unhealthy nodes first, so they count as available by the time a healthy node is stopped.
  const healed = new Set(
    states
      .filter((one) => isSelected(request, one) && one.health === 'unhealthy')
      .map(({ spec }) => spec.name),
  );
  const members = states.filter(({ health }) => health !== 'absent').map(({ spec }) => spec.name);
  const byGroup = new Map<string, Refusal>();
  for (const { name: node } of stopped.map(({ spec }) => spec)) {
    const isUp = (name: string): boolean => up.has(name) || (healed.has(name) && !healed.has(node));
    const tally = weakestGroup(observation.service.groups ?? [], node, isUp);
    if (!isShort(tally) || byGroup.has(tally.group)) continue;
    const unavailable = members.filter((name) => name !== node && !isUp(name));
    byGroup.set(tally.group, { kind: 'replica-group', node, ...tally, unavailable });
  }
  return [...byGroup.values()];
}
