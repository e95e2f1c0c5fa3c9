import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { byId } from '../../model/index-of.js';
import { countSurplus, type ObservedScalingGroup } from '../../model/scaling-group.js';
import { findInstance, listNewInstances, listProcessesToSuspend, readGroup } from '../group-site.js';
import type { NodeSite } from '../site.js';

const on = 'group-unchanged';

/** Gate: no process of the group runs, except the one that the current step has resumed. */
export function groupSuspended(here: NodeSite): Verdict {
  const running = listProcessesToSuspend(here);
  return running.length === 0
    ? holds('group-suspended', '')
    : notYet('group-suspended', `${running.join(', ')} must be suspended first`, { running });
}

/** Gate: the group has the planned capacity, and nothing else replaces its instances. */
export function groupUnchanged(here: NodeSite): Verdict {
  const { desired, blockers } = readGroup(here);
  if (blockers[0] !== undefined) return no(on, blockers[0]);
  return desired === here.plan.scalingGroup?.desired ? holds(on, '') : rejectCapacity(here);
}

/** The verdict on a desired capacity that somebody has changed during the run. */
export function rejectCapacity(here: NodeSite): Verdict {
  const { name, desired } = readGroup(here);
  const planned = String(here.plan.scalingGroup?.desired);
  return no(on, `the desired capacity of ${name} is now ${String(desired)}: set it back to ${planned}`);
}

/** Gate: the group would still launch the planned template and image. A template may name its image by a parameter, which can change. */
export function launchesPlanned(here: NodeSite): Verdict {
  const group = readGroup(here);
  return judgeSource(here, `${group.name} would now launch`, group);
}

/** The verdict on a template and an image, which must be the planned ones. `subject` begins its message. */
export function judgeSource(
  { plan }: NodeSite,
  subject: string,
  { source, image }: Pick<ObservedScalingGroup, 'image' | 'source'>,
): Verdict {
  const planned = plan.scalingGroup?.source ?? '';
  return source === planned && image === plan.image.id
    ? holds('successor-fits', '')
    : no(
        'successor-fits',
        `${subject} ${source} with ${image}, but the plan has ${planned} with ${plan.image.id}`,
      );
}

/** Gate: the group lacks the node's instance at most, and has no instance that the run does not know. So it launches exactly one. */
export function launchesOnlyOne(here: NodeSite): Verdict {
  const group = readGroup(here);
  const strangers = listNewInstances(here).map(({ id }) => id);
  if (strangers.length > 0) return notYet(on, `${group.name} has launched ${strangers.join(', ')} by itself`);
  const isReplaced = findInstance(here, here.move.from)?.lifecycle !== 'InService';
  const lacking = -countSurplus(group) - (isReplaced ? 1 : 0);
  return lacking === 0 ? holds(on, '') : notYet(on, `another instance of ${group.name} is not in service`);
}

/** Gate: with `Terminate` resumed, the group would choose no instance by itself. */
export function hasNoSurplus(here: NodeSite): Verdict {
  const group = readGroup(here);
  return countSurplus(group) <= 0
    ? holds(on, '')
    : notYet(
        on,
        `${group.name} has more instances than its desired capacity, and would terminate any of them`,
      );
}

/** Gate: the node's old instance is in standby, where the group neither counts nor terminates it. */
export function inStandby(here: NodeSite): Verdict {
  const id = here.move.from ?? '';
  const lifecycle = findInstance(here, id)?.lifecycle ?? 'not in the group';
  return lifecycle === 'Standby'
    ? holds('in-standby', `${id} is in standby, and its member still votes`)
    : notYet('in-standby', `${id} is ${lifecycle}`, { lifecycle });
}

/** Gate: the old instance may leave standby. Safety rule: its group would then terminate it if it is stopped, or marked as unhealthy. */
export function survivesReturn(here: NodeSite): Verdict {
  const old = findInstance(here, here.move.from);
  if (old?.lifecycle !== 'Standby') return notApplicable('in-service');
  const danger = 'and its group would terminate it once it leaves standby';
  if (old.isUnhealthy === true)
    return no(
      'in-service',
      `${old.id} is marked as unhealthy, ${danger}: correct that with set-instance-health`,
    );
  const state = byId(here.observation.cloud.instances).get(old.id)?.state ?? 'not listed';
  return state === 'running'
    ? notApplicable('in-service')
    : notYet('in-service', `${old.id} is ${state}, ${danger}`);
}

/** The verdict on an instance that must leave its group. */
export function judgeTermination(here: NodeSite, id: string): Verdict {
  const lifecycle = findInstance(here, id)?.lifecycle;
  if (lifecycle === undefined) return holds('one-instance', `${id} is terminated`);
  const says =
    lifecycle === 'Terminating:Wait' ? 'waits for a lifecycle hook of its group' : `is ${lifecycle}`;
  return notYet('one-instance', `${id} ${says}`, { lifecycle });
}
