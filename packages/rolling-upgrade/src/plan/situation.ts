import { isDown } from '../model/down.js';
import { findFailure } from '../model/failures.js';
import { answerOf, isHealthyVoter, leaderOf } from '../model/health.js';
import { asSet, byId, byInstance, groupByNode } from '../model/index-of.js';
import type { ObservedInstance, Observation, ObservedVolume } from '../model/observation.js';
import type { NodeSpec, Release } from '../model/release.js';
import type { KnownRoot } from '../model/roots.js';
import { type DataLoss, dataLossOf } from './data-loss.js';
import { rootOf, type RootState } from './root-volumes.js';

/** The planner's view of one node. */
export interface NodeState {
  readonly spec: NodeSpec;
  /** The node's current instance: the live one that has its data volume. */
  readonly instance: ObservedInstance | null;
  readonly surplus: readonly ObservedInstance[];
  readonly health: 'healthy' | 'unhealthy' | 'absent';
  readonly role: 'leader' | 'follower' | 'unknown';
  readonly version: string | null;
  /** The id that the node's member reports, or null. */
  readonly member: string | null;
  /** The instance's root volume and image. Present only under `replace-root-volume`. */
  readonly root?: RootState;
  /** The launch template version or launch configuration of its instance. Present only under the strategy `group`. */
  readonly source?: string;
  readonly history: 'blank' | 'initialised' | 'missing';
  /** Whether the node's member is known not to be running. */
  readonly isDown: boolean;
  /** Whether neither the node's member nor its running instance responds. */
  readonly isUnreachable: boolean;
  /** Whether positive evidence shows that the node's member does not recover by itself. */
  readonly hasFailed: boolean;
  /** Whether other members respond, and none of them lists the node as a voter. */
  readonly isUnlisted: boolean;
  readonly lost: DataLoss | null;
}

/** Computes the state of every node in the desired state. */
export function nodeStates(
  release: Pick<Release, 'nodes' | 'settings'>,
  observation: Observation,
  roots: readonly KnownRoot[] = [],
): readonly NodeState[] {
  const leader = leaderOf(observation, release.settings.freshMs);
  return release.nodes.map((spec) => {
    const state = nodeState(spec, release, observation, leader);
    const root = state.instance === null ? undefined : rootOf(observation, state.instance, roots);
    const source = observation.scalingGroup?.instances.find(({ id }) => id === state.instance?.id)?.source;
    return { ...state, ...(root && { root }), ...(source !== undefined && { source }) };
  });
}

function nodeState(
  spec: NodeSpec,
  release: Pick<Release, 'nodes' | 'settings'>,
  observation: Observation,
  leader: string | null,
): NodeState {
  const { freshMs } = release.settings;
  const alive = (groupByNode(observation.cloud.instances).get(spec.name) ?? []).filter(isAlive);
  const volume = byId(observation.cloud.volumes).get(spec.volume);
  const instance = alive.find((one) => one.id === holderOf(volume)) ?? null;
  const { version = null, member = null } = answerOf(observation, spec.name, freshMs) ?? {};
  return {
    spec,
    instance,
    surplus: alive.filter((one) => one !== instance),
    health: healthOf(
      isHealthyVoter(observation, spec.name, freshMs),
      instance !== null || version !== null,
      volume,
    ),
    role: leader === null ? 'unknown' : leader === spec.name ? 'leader' : 'follower',
    version,
    member,
    history: volume?.history ?? 'missing',
    isDown: isDown(observation, spec.name),
    isUnreachable: version === null && isSilent(observation, instance),
    hasFailed: findFailure(observation, spec.name) !== null,
    isUnlisted: isUnlisted(spec.name, observation),
    lost: dataLossOf(spec, release.nodes, observation),
  };
}

/** Whether other members respond, and none of them lists a node as a voter. */
export function isUnlisted(node: string, { service }: Observation): boolean {
  const lists = service.members.flatMap(({ node: other, answer }) =>
    other !== node && answer.kind === 'answered' && answer.voters.length > 0 ? [answer.voters] : [],
  );
  return lists.length > 0 && lists.every((voters) => !asSet(voters).has(node));
}

function isSilent({ guests }: Observation, instance: ObservedInstance | null): boolean {
  return instance?.state === 'running' && byInstance(guests).get(instance.id)?.answer.kind !== 'answered';
}

function holderOf(volume: ObservedVolume | undefined): string | null {
  return volume === undefined || volume.attachment.kind === 'free' ? null : volume.attachment.instance;
}

function healthOf(
  healthy: boolean,
  hasInstance: boolean,
  volume: { readonly history: 'blank' | 'initialised' } | undefined,
): NodeState['health'] {
  if (healthy) return 'healthy';
  // A node with a blank volume and no instance has never been created (`absent`). Any other node that is not healthy has failed.
  return hasInstance || volume?.history === 'initialised' ? 'unhealthy' : 'absent';
}

function isAlive(instance: ObservedInstance): boolean {
  return instance.state !== 'terminated' && instance.state !== 'shutting-down';
}

/**
 * Whether a destroyed cluster is being re-created: every node has its data, and none has an instance. A single blank volume or unreachable
 * instance rules that out.
 */
export function isRecreation(states: readonly NodeState[]): boolean {
  return states.every(
    ({ instance, surplus, version, history, lost }) =>
      instance === null &&
      surplus.length === 0 &&
      version === null &&
      history === 'initialised' &&
      lost === null,
  );
}

/** The instances that do not hold their node's volume, for the nodes that a plan skips. Moult terminates no instance of an adopted cluster. */
export function listSpares(
  states: readonly NodeState[],
  skipped: readonly { readonly node: string }[],
  { strategy }: Pick<Release, 'strategy'>,
): readonly string[] {
  if (strategy === 'replace-root-volume' || strategy === 'group') return [];
  return states
    .filter(({ spec }) => skipped.some(({ node }) => node === spec.name))
    .flatMap(({ surplus }) => surplus.map(({ id }) => id));
}
