import { type RestartOptions, stopsNode } from '../model/in-place.js';
import { toleranceOf } from '../model/quorum.js';
import { describeDataLoss } from './data-loss.js';
import type { Intent, NodeBefore } from './plan.js';
import type { Refusal } from './refusal.js';
import { isSelected, type RepairRequest } from './repair.js';
import type { ServiceRules } from './service-rules.js';
import type { NodeState } from './situation.js';
import { hasLeader } from './traits.js';

/** A restart of only unhealthy members is a repair, so that no check delays it. Pure. */
export function chooseIntent(request: RepairRequest): Intent {
  const { intent, states } = request;
  const named = states.filter((state) => isSelected(request, state));
  return intent === 'restart' && named.every(({ health }) => health !== 'healthy') ? 'heal' : intent;
}

/** Refuses to restart the nodes on which that cannot work, or would do harm. Pure. */
export function notRestartable(
  request: RepairRequest & { readonly rules: ServiceRules },
): readonly Refusal[] {
  const { release, states, rules } = request;
  if (release.strategy !== 'restart') return [];
  const canSpareOne = !hasLeader(rules.traits) || toleranceOf(states.length) > 0;
  return states.flatMap((state): readonly Refusal[] => {
    if (!isSelected(request, state)) return [];
    const stopsVoter = !state.isDown || stopsNode(release.inPlace);
    const because =
      findObstacle(state) ?? (stopsVoter && !canSpareOne ? 'the other members would have no quorum' : null);
    return because === null ? [] : [{ kind: 'restart-refused', node: state.spec.name, because }];
  });
}

/** Safety rule: a member that has lost its data must not vote under its old identity. */
function findObstacle({ instance, lost, history, isUnreachable }: NodeState): string | null {
  if (lost !== null) return describeDataLoss(lost);
  if (instance === null || history === 'blank') return 'it has no instance with its data';
  if (instance.state !== 'running') return `${instance.id} is ${instance.state}`;
  return isUnreachable ? `${instance.id} accepts no SSH login; if it hangs, reboot it through EC2` : null;
}

/** The member that must return from a restart. Pure. */
export function recordMember({ instance, member, version }: NodeState): NodeBefore {
  return {
    image: instance?.image ?? null,
    ...(member !== null && { member }),
    ...(version !== null && { version }),
  };
}

/** The warning about a restart's script, if it has one. Pure. */
export function warnOfScript({ script }: RestartOptions = {}): readonly string[] {
  if (script === undefined) return [];
  return [
    'The script changes the nodes in place, so this change is not immutable. It has no rollback, and never counts as rehearsed.',
  ];
}
