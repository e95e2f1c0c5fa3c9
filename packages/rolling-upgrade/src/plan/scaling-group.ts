import { answerOf } from '../model/health.js';
import { byId } from '../model/index-of.js';
import type { Observation } from '../model/observation.js';
import type { Release } from '../model/release.js';
import { isLeaving, type ObservedScalingGroup } from '../model/scaling-group.js';
import type { PlanContent } from './plan.js';
import type { Refusal } from './refusal.js';
import type { ServiceRules } from './service-rules.js';
import type { NodeState } from './situation.js';
import { hasLeader } from './traits.js';

interface Request {
  readonly release: Release;
  readonly observation: Observation;
  readonly rules: ServiceRules;
  readonly states: readonly NodeState[];
}

/** Refuses the strategy `group` unless the cluster and its Auto Scaling group are whole, and the group would launch the release. Pure. */
export function groupNotReady(request: Request): readonly Refusal[] {
  const { release, observation, rules } = request;
  if (release.strategy !== 'group') return [];
  const { scalingGroup: group } = observation;
  const reasons =
    group === undefined || !hasLeader(rules.traits)
      ? ['the strategy needs an Auto Scaling group, and a service with a leader']
      : [...listGroupProblems(request, group), ...listMemberProblems(request)];
  return reasons.length === 0 ? [] : [{ kind: 'group-refused', because: reasons.join('; ') }];
}

function listGroupProblems({ release, states }: Request, group: ObservedScalingGroup): readonly string[] {
  const { name, source, desired } = group;
  const own = states.map(({ instance }) => instance?.id);
  const instances = group.instances.filter((one) => own.includes(one.id) || !isLeaving(one));
  return [
    ...group.blockers,
    ...(source === release.groupSource
      ? []
      : [
          `${name} would launch ${source}, not ${release.groupSource ?? ''}, and Moult never edits a group: change it first`,
        ]),
    ...(desired === states.length
      ? []
      : [
          `the desired capacity of ${name} is ${String(desired)}, but the cluster has ${String(states.length)} members`,
        ]),
    ...instances.flatMap(({ id, lifecycle, member }) => {
      if (lifecycle === 'Standby')
        return `${id} is in standby: return it to service, or terminate it through the group once its member has left`;
      if (lifecycle !== 'InService') return `${id} is ${lifecycle}, not InService`;
      const because = 'because' in member ? ` (${member.because})` : '';
      return own.includes(id) ? [] : `${id} is in ${name}, but runs no known member of the cluster${because}`;
    }),
    ...states.flatMap(({ spec, instance }) =>
      byId(group.instances).has(instance?.id ?? '') ? [] : `${spec.name} has no instance in ${name}`,
    ),
  ];
}

/** Safety rule: a further voter raises the quorum, so none is added while a member is missing, or while an unknown peer could get a vote. */
function listMemberProblems({ release, observation, states }: Request): readonly string[] {
  const names = states.map(({ spec }) => spec.name);
  const answers = names.flatMap((name) => answerOf(observation, name, release.settings.freshMs) ?? []);
  const peers = new Set(answers.flatMap(({ voters, nonVoters = [] }) => [...voters, ...nonVoters]));
  return [
    ...states.flatMap(({ spec, health }) =>
      health === 'healthy'
        ? []
        : `${spec.name} is not a healthy voter: restart it, or let its group replace it`,
    ),
    ...[...peers.difference(new Set(names))].map(
      (peer) => `the members list the peer ${peer}, which is on no instance of the group: remove it`,
    ),
  ];
}

/** Why a node needs a successor; null if it needs none. Pure. */
export function findGroupStaleness(
  { instance, version, source }: NodeState,
  release: Release,
): string | null {
  if (source !== release.groupSource) return `it was launched from ${source ?? 'another source'}`;
  if (instance?.image !== release.image.id)
    return `it runs image ${instance?.image ?? 'unknown'}, not ${release.image.id}`;
  return version === release.serviceVersion
    ? null
    : `it reports version ${version ?? 'unknown'}, not ${release.serviceVersion}`;
}

/** The plan's record of the group. Empty for any other strategy. Pure. */
export function recordGroup({
  observation,
}: Pick<Request, 'observation'>): Pick<PlanContent, 'scalingGroup'> {
  if (observation.scalingGroup === undefined) return {};
  const { name, source, min, desired, instances } = observation.scalingGroup;
  return {
    scalingGroup: { name, source, min, desired, instances: instances.map(({ id }) => id).toSorted() },
  };
}
