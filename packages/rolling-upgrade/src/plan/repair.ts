import { stopsNode } from '../model/in-place.js';
import type { Observation } from '../model/observation.js';
import { quorumOf } from '../model/quorum.js';
import type { Release } from '../model/release.js';
import { describeDataLoss, isFounding } from './data-loss.js';
import type { Fate } from './order.js';
import type { Intent, Plan, ServiceTraits } from './plan.js';
import type { Refusal } from './refusal.js';
import type { NodeState } from './situation.js';
import { hasLeader } from './traits.js';

/** Limits a plan to named nodes. Each gets a new instance, even if it is up to date, and no other node does. */
export interface Selection {
  readonly nodes: readonly string[];
  /** Whether to discard these nodes' data and copy it from the other members, even if it appears intact. */
  readonly rebuild: boolean;
}

/** The input of the repair rules. */
export interface RepairRequest {
  readonly intent: Intent;
  readonly release: Release;
  readonly observation: Observation;
  readonly states: readonly NodeState[];
  readonly only?: Selection;
}

/** Whether the plan may give this node a new instance. */
export function isSelected({ only }: Pick<RepairRequest, 'only'>, { spec }: NodeState): boolean {
  return only?.nodes.includes(spec.name) ?? true;
}

/** Whether the plan discards this node's data, so that it joins as a new member. */
export function isRebuilt(request: Pick<RepairRequest, 'only' | 'release'>, state: NodeState): boolean {
  const { only, release } = request;
  if (only === undefined || release.strategy === 'restart' || !isSelected(request, state)) return false;
  return only.rebuild || state.lost !== null || state.history === 'blank';
}

const restartReasons = {
  unhealthy: 'it is not healthy, so restarting it first costs nothing',
  follower: 'losing a follower costs no election',
  leader: 'the leader goes last, so leadership moves once',
  replica: 'the other members serve meanwhile',
} as const;

/** Decides whether and how one node is replaced, when the operator has named the nodes to replace. */
export function planSelectedNode(request: RepairRequest, state: NodeState, traits: ServiceTraits): Fate {
  const { spec, health, role, instance, lost, isDown } = state;
  if (!isSelected(request, state)) return { kind: 'skip', node: spec.name, because: 'it was not named' };
  const usual = hasLeader(traits) ? 'follower' : 'replica';
  const place = health !== 'healthy' ? 'unhealthy' : role === 'leader' ? 'leader' : usual;
  const reason = request.release.strategy === 'restart' ? restartReasons[place] : 'it was named';
  const cause = lost === null ? reason : describeDataLoss(lost);
  const rebuild = isRebuilt(request, state);
  return {
    kind: 'move',
    move: {
      node: spec.name,
      place,
      because: rebuild ? `${cause}: it joins as a new member, and copies the data from the others` : cause,
      from: instance?.id ?? null,
      change: 'return',
      ...(isDown ? { down: true } : {}),
      ...(rebuild ? { rebuild: true } : {}),
    },
  };
}

/** A plan that replaces only instances whose members are down. It stops no running member, so the checks that protect those do not apply. */
export interface Restart {
  readonly kind: NonNullable<Plan['restart']>;
  readonly fates: readonly Fate[];
  /** The nodes that the plan does not replace, and that will not recover by themselves. */
  readonly excused: readonly string[];
}

/** The refusals that do not apply to a {@link Restart}, because they protect running members or concern nodes that it does not replace. */
const liftedByRestart: ReadonlySet<Refusal['kind']> = new Set<Refusal['kind']>([
  'unhealthy-beyond-tolerance',
  'zone-lost',
  'replica-group',
  'disk-full',
  'unsafe-setting',
  'not-let-in',
  'volume-missing',
  'data-lost',
  'data-without-cluster',
]);

/** The refusals that still apply to a plan that replaces only nodes that are down. */
export function despiteRestart(refusals: readonly Refusal[]): readonly Refusal[] {
  return refusals.filter(({ kind }) => !liftedByRestart.has(kind));
}

/**
 * Plans to replace only the nodes that are down, if an ordinary repair is refused or the initial creation is unfinished. Null if that is
 * not needed, or would not restore the quorum.
 */
export function restartOf(request: RepairRequest, refusals: readonly Refusal[]): Restart | null {
  const { release, observation, states } = request;
  if (!mayRestart(request)) return null;
  const founding = isFounding(release.nodes, observation) && states.some(({ health }) => health !== 'absent');
  if (!founding && despiteRestart(refusals).length === refusals.length) return null;
  const moved = states.filter((state) => isSelected(request, state) && canRestart(request, state, founding));
  if (moved.length === 0 || moved.length < (request.only?.nodes.length ?? 0)) return null;
  const excused = states.filter((state) => !moved.includes(state) && staysOut(state));
  if (states.length - excused.length < quorumOf(states.length)) return null;
  return {
    kind: founding ? 'creation' : 'members',
    fates: states.map((state) => (moved.includes(state) ? planRestart(state) : skipNode(state))),
    excused: excused.map(({ spec }) => spec.name),
  };
}

/** Safety rule: a reboot or a script also stops a member's companions, which may still vote while that member is down. */
function mayRestart({ intent, release }: RepairRequest): boolean {
  const mayStopVoter = release.strategy === 'replace-root-volume' || stopsNode(release.inPlace);
  return (intent === 'create' || intent === 'heal') && !mayStopVoter;
}

function canRestart({ only }: RepairRequest, state: NodeState, founding: boolean): boolean {
  if (!state.isDown || state.lost !== null || only?.rebuild === true) return false;
  return founding || state.history === 'initialised';
}

/**
 * Whether a node will not recover by itself. A member that runs but lacks a quorum recovers with the others; one that is down,
 * unreachable, damaged or without a vote does not.
 */
function staysOut({ isDown, isUnreachable, hasFailed, isUnlisted, lost }: NodeState): boolean {
  return isDown || isUnreachable || hasFailed || isUnlisted || lost !== null;
}

function planRestart({ spec, instance, history }: NodeState): Fate {
  const change = history === 'blank' ? 'join' : 'return';
  const because = 'its member is down, so this takes nothing down';
  return {
    kind: 'move',
    move: { node: spec.name, place: 'absent', because, from: instance?.id ?? null, change, down: true },
  };
}

function skipNode({ spec, lost }: NodeState): Fate {
  const because = lost === null ? 'this plan replaces only nodes that are down' : describeDataLoss(lost);
  return { kind: 'skip', node: spec.name, because };
}
