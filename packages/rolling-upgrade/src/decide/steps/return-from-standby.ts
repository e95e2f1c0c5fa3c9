import type { Effect } from '../../journal/effect.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { countSurplus } from '../../model/scaling-group.js';
import { findInstance, hasLeft, readGroup } from '../group-site.js';
import type { NodeSite } from '../site.js';
import { resumeProcess } from './scaling-group.js';

/**
 * The next call that returns the old instance to service. That needs `Launch`, and raises the desired capacity by one, which the maximum may
 * forbid. So the capacity is first lowered to the instances that the group has. A raised maximum would instead make the next
 * `terraform apply` scale the group in.
 */
export function chooseReturnCall(here: NodeSite): Effect | null {
  const { min = 0, desired = 0 } = here.plan.scalingGroup ?? {};
  const old = findInstance(here, here.move.from);
  if (old === undefined || hasLeft(here, old.id) || old.lifecycle === 'InService')
    return hasLoweredSizes(here) ? { kind: 'resize-group', min, desired } : null;
  // AWS documents that an instance skips the launch hooks here. If it does wait, no boot completes them, and the group may terminate it.
  if (old.lifecycle === 'Pending:Wait')
    return { kind: 'complete-hooks', instance: old.id, result: 'CONTINUE' };
  return old.lifecycle === 'Standby' ? chooseExitCall(here, old.id) : null;
}

function chooseExitCall(here: NodeSite, instance: string): Effect {
  const group = readGroup(here);
  const surplus = countSurplus(group);
  const desired = group.desired + surplus;
  if (surplus !== 0) return { kind: 'resize-group', min: Math.min(group.min, desired), desired };
  return resumeProcess(here, 'Launch') ?? { kind: 'exit-standby', instance };
}

function hasLoweredSizes(here: NodeSite): boolean {
  const { min = 0, desired = 0 } = here.plan.scalingGroup ?? {};
  const group = readGroup(here);
  return group.desired < desired || group.min < min;
}

/** Gate: the old instance is in service again, unless it has left the group, and the group has its planned sizes. */
export function oldInstanceBack(here: NodeSite): Verdict {
  const on = 'in-service';
  const id = here.move.from ?? '';
  const lifecycle = hasLeft(here, id) ? null : findInstance(here, id)?.lifecycle;
  if (lifecycle != null && lifecycle !== 'InService') return notYet(on, `${id} is ${lifecycle}`);
  if (hasLoweredSizes(here)) return notYet(on, 'the sizes of the group are not restored yet');
  return holds(on, lifecycle === null ? `${id} has left the group` : `${id} is in service again`);
}
