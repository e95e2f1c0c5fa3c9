import { toleranceOf } from '../model/quorum.js';
import { byId } from '../model/index-of.js';
import type { Observation } from '../model/observation.js';
import { keepsInstances, type Release } from '../model/release.js';
import type { KnownRoot } from '../model/roots.js';
import { catchUpWindowTooShort } from './catch-up.js';
import { groupsTooSmall, usesGroups } from './group-checks.js';
import type { Intent } from './plan.js';
import type { Refusal } from './refusal.js';
import { isRebuilt, isSelected, type Selection } from './repair.js';
import { dataLost, olderThanData, otherNodeOut, rebuildWithoutQuorum } from './repair-checks.js';
import { rootsNotReplaceable } from './root-volumes.js';
import { pathFrom } from './conversion.js';
import { notRestartable } from './in-place.js';
import { groupNotReady } from './scaling-group.js';
import type { Ruling, ServiceRules, DowngradeQuery } from './service-rules.js';
import { isRecreation, type NodeState } from './situation.js';
import { hasLeader, isDescribed, minBakeMsOf } from './traits.js';
import { unsafeFor } from './unsafe-for.js';
import { scarceDisks } from './warnings.js';

/** The input of a plan validation. */
interface Request {
  readonly intent: Intent;
  readonly release: Release;
  readonly observation: Observation;
  readonly rules: ServiceRules;
  readonly states: readonly NodeState[];
  readonly roots?: readonly KnownRoot[];
  readonly only?: Selection;
}

type Check = (request: Request) => readonly Refusal[];

/** The validations of a plan. All of them run, so that the operator sees every problem at once. */
export const checks: readonly Check[] = [
  evenCount,
  tooManyAtOnce,
  imageNotReleasable,
  bakeTooShort,
  volumes,
  dataLost,
  rebuildWithoutQuorum,
  otherNodeOut,
  olderThanData,
  unlessOnlyRebuilding(diskFull),
  accessDenied,
  unlessRecreated(beyondTolerance),
  unlessRecreated(zoneLost),
  groupsTooSmall,
  unlessOnlyRebuilding(unsafeSettings),
  catchUpWindowTooShort,
  versionPath,
  wayBack,
  removedMembers,
  rootsNotReplaceable,
  notRestartable,
  groupNotReady,
  unlessRecreated(existingCluster),
];

/** Skips a validation if a destroyed cluster is re-created from its volumes: it has no member to lose, and bootstraps no second cluster. */
function unlessRecreated(check: Check): Check {
  return (request) => (request.intent === 'create' && isRecreation(request.states) ? [] : check(request));
}

/** Skips a validation if the plan only rebuilds members that are already down, which stops nothing. */
function unlessOnlyRebuilding(check: Check): Check {
  return (request) => {
    const named = request.states.filter((state) => isSelected(request, state));
    const isHarmless = named.every((state) => state.isDown && isRebuilt(request, state));
    return isHarmless ? [] : check(request);
  };
}

function evenCount({ intent, release, rules }: Request): readonly Refusal[] {
  // An aborted resize may leave an even count, which must not block a repair.
  if (!hasLeader(rules.traits) || intent === 'heal') return [];
  const count = release.nodes.length;
  // Moult cannot resize a described service or an adopted cluster, and a restart changes no size. These need only a spare member.
  const isGiven = isDescribed(rules.traits) || keepsInstances(release) || release.strategy === 'group';
  if (isGiven && toleranceOf(count) > 0) return [];
  return count % 2 === 1 ? [] : [{ kind: 'even-count', count, tolerance: toleranceOf(count) }];
}

function tooManyAtOnce({ release: { settings, strategy }, rules }: Request): readonly Refusal[] {
  const asked = settings.maxUnavailable;
  if (asked <= 1) return [];
  if (hasLeader(rules.traits)) return [{ kind: 'too-many-at-once', asked, allowed: 1 }];
  // Root volumes cannot be replaced in waves, because an abort rolls only one node back to its old root volume.
  return strategy === 'replace-root-volume'
    ? [{ kind: 'too-many-at-once', asked, allowed: 1, strategy }]
    : [];
}

function imageNotReleasable({ release }: Request): readonly Refusal[] {
  const { status, name } = release.image;
  return status === 'candidate' || status === 'revoked'
    ? [{ kind: 'image-not-releasable', image: name, status }]
    : [];
}

function bakeTooShort({ release, rules }: Request): readonly Refusal[] {
  const neededMs = minBakeMsOf(rules.traits);
  const { bakeMs } = release.settings;
  const service = rules.traits.minBakeMs === undefined ? {} : { service: rules.traits.name };
  return bakeMs >= neededMs ? [] : [{ kind: 'bake-too-short', bakeMs, neededMs, ...service }];
}

function volumes({ release, observation, only }: Request): readonly Refusal[] {
  const nodes = release.nodes.filter(({ name }) => only?.nodes.includes(name) ?? true);
  return nodes.flatMap((node): readonly Refusal[] => {
    const volume = byId(observation.cloud.volumes).get(node.volume);
    if (volume === undefined) return [{ kind: 'volume-missing', node: node.name, volume: node.volume }];
    if (volume.zone === node.zone) return [];
    return [{ kind: 'volume-in-other-zone', node: node.name, zone: node.zone, volumeZone: volume.zone }];
  });
}

/**
 * A member with a full data disk fails at the next large write, possibly while another node is down, and a new instance does not fix that.
 * A rollback is still allowed, because it may remove the load.
 */
function diskFull({ intent, release, observation }: Request): readonly Refusal[] {
  if (intent === 'rollback') return [];
  const wanted = new Set(release.nodes.map((node) => node.name));
  return scarceDisks(observation)
    .filter(({ node, disk, state }) => wanted.has(node) && disk === 'data' && state === 'full')
    .map(({ node, freeBytes }) => ({ kind: 'disk-full', node, freeBytes }));
}

/** A member that denies access may be healthy, or even the leader. Replacing it as unhealthy could lose the quorum. */
function accessDenied({ release, observation }: Request): readonly Refusal[] {
  const wanted = new Set(release.nodes.map((node) => node.name));
  const members = observation.service.members.flatMap(({ node, answer }) =>
    wanted.has(node) && answer.kind === 'silent' && answer.heard === 'no-rights'
      ? [{ node, because: answer.because }]
      : [],
  );
  return members.length === 0 ? [] : [{ kind: 'not-let-in', members }];
}

function beyondTolerance({ states, observation, rules }: Request): readonly Refusal[] {
  if (usesGroups({ rules, observation })) return [];
  const members = states.filter((state) => state.health !== 'absent');
  const unhealthy = members.filter((state) => state.health === 'unhealthy').map((state) => state.spec.name);
  const tolerance = toleranceOf(members.length);
  if (members.length === 0 || unhealthy.length <= tolerance) return [];
  const silent = observation.service.members.flatMap(({ node, answer }) =>
    answer.kind === 'silent' ? [[node, answer.because]] : [],
  );
  const because = Object.fromEntries(silent) as Readonly<Record<string, string>>;
  return [{ kind: 'unhealthy-beyond-tolerance', unhealthy, tolerance, because }];
}

function zoneLost({ states, only, observation, rules }: Request): readonly Refusal[] {
  // An aborted wave leaves several nodes of one zone unhealthy, and a plan must be able to bring them back.
  if (usesGroups({ rules, observation })) return [];
  // If the operator named the nodes to replace, several unhealthy nodes in one zone do not block the plan.
  if (only !== undefined) return [];
  const zones = Map.groupBy(
    states.filter((state) => state.health === 'unhealthy'),
    (state) => state.spec.zone,
  );
  return [...zones]
    .filter(([, sick]) => sick.length >= 2)
    .map(([zone, sick]) => ({ kind: 'zone-lost', zone, unhealthy: sick.map((state) => state.spec.name) }));
}

function unsafeSettings({
  intent,
  release: { strategy },
  observation,
  states,
  only,
}: Request): readonly Refusal[] {
  const unhealthy = states.filter(({ health }) => health !== 'healthy').map(({ spec }) => spec.name);
  const moves = (only?.nodes ?? unhealthy).map((node) => ({ node }));
  return unsafeFor({ intent, strategy, moves }, observation).map((setting) => ({
    kind: 'unsafe-setting',
    setting,
  }));
}

function versionPath(request: Request): readonly Refusal[] {
  const { intent, release, observation, rules, states } = request;
  const keepsVersion = release.strategy === 'restart' && release.inPlace?.expectsVersion !== true;
  if (intent === 'rollback' || keepsVersion) return [];
  const unhealthy = states.filter(({ health }) => health === 'unhealthy').map(({ spec }) => spec.name);
  return states.flatMap((state): readonly Refusal[] => {
    // A rebuilt member keeps none of the data that its version has written.
    if (state.version === null || !isSelected(request, state) || isRebuilt(request, state)) return [];
    const ruling = pathFrom(state.version, { intent, release, rules, observation, unhealthy });
    if (ruling.kind === 'allowed' || isAllowedDowngrade(request, state.version)) return [];
    const { because, next } = ruling;
    return [
      {
        kind: 'version-path',
        node: state.spec.name,
        from: state.version,
        to: release.serviceVersion,
        because,
        ...(next === undefined ? {} : { next }),
      },
    ];
  });
}

/** A script and a group's template have no rollback, so a new run with either may return to an older version wherever a rollback could. */
function isAllowedDowngrade({ release, observation, rules, states }: Request, from: string): boolean {
  const to = release.serviceVersion;
  const lacksRollback = release.strategy === 'restart' || release.strategy === 'group';
  if (!lacksRollback || to.localeCompare(from, 'en', { numeric: true }) >= 0) return false;
  const spread = states.some(({ version }) => version === to) ? 'mixed' : 'upgraded';
  return rules.wayBack({ from, to, spread, ...factsOf(observation) }).kind === 'allowed';
}

function wayBack({ intent, release, observation, rules, states }: Request): readonly Refusal[] {
  if (intent !== 'rollback') return [];
  const to = release.serviceVersion;
  const others = [...new Set(states.map((state) => state.version))].filter((version) => version !== null);
  const spread = others.includes(to) ? 'mixed' : 'upgraded';
  return others.flatMap((from): readonly Refusal[] => {
    const ruling: Ruling =
      from === to ? { kind: 'allowed' } : rules.wayBack({ from, to, spread, ...factsOf(observation) });
    const isPossible = ruling.kind === 'allowed' || ruling.converts !== undefined;
    return isPossible ? [] : [{ kind: 'no-way-back', from, to, because: ruling.because }];
  });
}

function factsOf({ service }: Observation): Pick<DowngradeQuery, 'facts'> {
  return service.facts === undefined ? {} : { facts: service.facts };
}

function removedMembers({ release, observation }: Request): readonly Refusal[] {
  const wanted = new Set(release.nodes.map((node) => node.name));
  const seen = [
    ...observation.cloud.instances.filter(({ state }) => state !== 'terminated' && state !== 'shutting-down'),
    ...observation.service.members,
  ];
  const nodes = [...new Set(seen.map((one) => one.node))].filter((node) => !wanted.has(node));
  return nodes.length === 0 ? [] : [{ kind: 'would-remove-members', nodes }];
}

function existingCluster({ intent, states }: Request): readonly Refusal[] {
  const members = states.filter((state) => state.version !== null).map((state) => state.spec.name);
  if (intent === 'create' && members.length > 0) return [{ kind: 'cluster-exists', members }];
  const nodes = states.filter((state) => state.history === 'initialised').map((state) => state.spec.name);
  return members.length === 0 && nodes.length > 0 ? [{ kind: 'data-without-cluster', nodes }] : [];
}
