import type { ObservedInstance, Observation } from '../model/observation.js';
import type { NodeSpec, Release } from '../model/release.js';
import type { KnownRoot } from '../model/roots.js';
import type { Intent, NodeBefore } from './plan.js';
import type { Refusal } from './refusal.js';
import type { ServiceRules } from './service-rules.js';
import type { NodeState } from './situation.js';
import { isUnproved } from './traits.js';

/** The root volume of a node's instance and its image; each is null if unknown. */
export interface RootState {
  readonly volume: string | null;
  readonly image: string | null;
}

/** The part of a plan request that concerns root volumes. */
interface Request {
  readonly intent: Intent;
  readonly release: Release;
  readonly observation: Observation;
  readonly roots?: readonly KnownRoot[];
}

/**
 * An instance's root volume and image: from Moult's own record or, if the node has none yet, from the cloud. Undefined if root volumes were
 * not observed. Pure.
 */
export function rootOf(
  { cloud }: Observation,
  instance: ObservedInstance,
  roots: readonly KnownRoot[],
): RootState | undefined {
  const seen = cloud.roots?.attached.find((one) => one.instance === instance.id);
  if (seen === undefined) return undefined;
  const known = roots.filter(({ node }) => node === instance.node);
  const own = known.find(({ volume }) => volume === seen.volume);
  // If Moult has no record of this node's root volumes, it has never replaced one, so the image id that EC2 reports is still accurate.
  return { volume: seen.volume, image: known.length === 0 ? instance.image : (own?.image ?? null) };
}

/** Why a node needs a new root volume, or null if it does not. Pure. */
export function rootStaleness({ root, version }: NodeState, release: Release): string | null {
  const { image, serviceVersion } = release;
  if (root?.volume == null) return 'its instance has no root volume';
  if (root.image === null) return `its root volume ${root.volume} is unknown to this tool`;
  if (root.image !== image.id) return `its root volume is of image ${root.image}, not ${image.id}`;
  return version === serviceVersion
    ? null
    : `it reports version ${version ?? 'unknown'}, not ${serviceVersion}`;
}

/**
 * The state that a plan records for a node before replacing its root volume. A rollback uses the node's own snapshot, if there is one.
 * Pure.
 */
export function nodeBefore(
  state: NodeState,
  { intent, release, observation, roots = [] }: Request,
): NodeBefore {
  const known = roots.filter(({ node }) => node === state.spec.name);
  const member = memberOf(state, observation, known);
  const own = known.find((one) => one.image === release.image.id && one.snapshot !== undefined);
  const snapshot = intent === 'rollback' ? own?.snapshot : undefined;
  return {
    image: state.root?.image ?? null,
    ...(member === undefined ? {} : { member }),
    ...(state.version === null ? {} : { version: state.version }),
    ...(snapshot === undefined ? {} : { snapshot }),
  };
}

/**
 * The id of the node's real member: the one serving from its data volume, or else the recorded one. An empty member may be responding under
 * its name.
 */
function memberOf(
  { spec, instance, health, member }: NodeState,
  observation: Observation,
  known: readonly KnownRoot[],
): string | undefined {
  const isItself =
    health === 'healthy' && instance !== null && dataElsewhere(spec, observation, instance) === null;
  if (isItself && member !== null) return member;
  return known.find((one) => one.member !== undefined)?.member;
}

/** Refuses root volume replacement for nodes whose identity it would change, or for which that cannot be verified. Pure. */
export function rootsNotReplaceable({
  release,
  observation,
  states,
  roots = [],
  rules,
}: Omit<Request, 'intent'> & {
  readonly states: readonly NodeState[];
  readonly rules: ServiceRules;
}): readonly Refusal[] {
  if (release.strategy !== 'replace-root-volume') return [];
  return states.flatMap((state): readonly Refusal[] => {
    const because = obstacle(state, observation, roots, !isUnproved(rules.traits, 'member'));
    return because === null ? [] : [{ kind: 'root-not-replaceable', node: state.spec.name, because }];
  });
}

function obstacle(
  state: NodeState,
  observation: Observation,
  roots: readonly KnownRoot[],
  needsId: boolean,
): string | null {
  const { spec, instance, surplus, health, member } = state;
  if (instance === null)
    return `no instance has its data volume ${spec.volume}, and this strategy cannot launch one`;
  if (surplus.length > 0)
    return `it has ${String(surplus.length + 1)} instances, and this strategy cannot terminate one`;
  if (instance.state !== 'running') return `${instance.id} is ${instance.state}, and must run`;
  if (state.root === undefined) return `the root volume of ${instance.id} was not seen`;
  if (needsId && health === 'healthy' && member === null)
    return 'its member does not report its id, so another member in its place would go unnoticed';
  // Moult verified the data's location before the node's first root volume replacement. Data elsewhere now means a missing mount, which a
  // new root volume may fix, so the plan is allowed.
  const wasInPlace = roots.some(({ node }) => node === spec.name);
  return wasInPlace ? null : dataElsewhere(spec, observation, instance);
}

function dataElsewhere(
  { volume }: NodeSpec,
  { guests }: Observation,
  { id }: ObservedInstance,
): string | null {
  const guest = guests.find(({ instance }) => instance === id)?.answer;
  if (guest?.kind !== 'answered' || guest.service === 'stopped' || guest.dataOn === volume) return null;
  return `its data is on ${guest.dataOn ?? 'an unknown volume'}, not on ${volume}`;
}
