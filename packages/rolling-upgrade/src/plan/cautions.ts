import { toleranceOf } from '../model/quorum.js';
import { catchUpCautions } from './catch-up.js';
import { warnOfScript } from './in-place.js';
import type { PlanRequest } from './plan-upgrade.js';
import type { NodeState } from './situation.js';
import { hasLeader } from './traits.js';
import { warningsOf } from './warnings.js';

/** The warnings for the operator who approves a plan. Pure. */
export function cautionsOf(request: PlanRequest, states: readonly NodeState[]): readonly string[] {
  const { observation, acceptedDowntime = [] } = request;
  return [
    ...warnOfScript(request.release.inPlace),
    ...(hasLeader(request.rules.traits) ? zoneCautions(states) : []),
    ...versionCautions(request, states),
    ...(request.nodeTargets ?? []).map(
      ({ node, image, serviceVersion }) =>
        `${node} will run another image: ${image}, with version ${serviceVersion}.`,
    ),
    ...catchUpCautions(request),
    ...(request.undosLeft ?? []).map(
      ({ name }) => `An aborted run has not undone its call ${name}. This run undoes it.`,
    ),
    ...(acceptedDowntime.length === 0 ? [] : [`Downtime is accepted for ${acceptedDowntime.join(', ')}.`]),
    ...warningsOf(observation, request.release.strategy),
    ...(observation.service.cautions ?? []),
  ];
}

/** The service's warnings about the target version, without duplicates. */
function versionCautions(
  { intent, release, rules, observation }: PlanRequest,
  states: readonly NodeState[],
): readonly string[] {
  if (release.strategy === 'restart' && release.inPlace?.expectsVersion !== true) return [];
  const to = release.serviceVersion;
  const { facts } = observation.service;
  const versions = states.flatMap(({ version }) => version ?? []);
  const spread = versions.includes(to) ? 'mixed' : 'upgraded';
  const rulings =
    intent === 'rollback'
      ? versions
          .filter((from) => from !== to)
          .map((from) => rules.wayBack({ from, to, spread, ...(facts === undefined ? {} : { facts }) }))
      : versions.map((from) => rules.versionPath(from, to, [], facts));
  return [...new Set(rulings.flatMap((one) => (one.kind === 'allowed' ? (one.caution ?? []) : [])))];
}

function zoneCautions(states: readonly NodeState[]): readonly string[] {
  const tolerance = toleranceOf(states.length);
  const zones = Map.groupBy(states, (state) => state.spec.zone);
  return [...zones]
    .filter(([, nodes]) => nodes.length > tolerance)
    .map(
      ([zone, nodes]) =>
        `Losing zone ${zone} would lose the quorum: ${String(nodes.length)} of ${String(states.length)} nodes are in it.`,
    );
}
