import type { MemberAnswer } from '../model/observation.js';
import type { Release } from '../model/release.js';
import type { Intent, Move, Place, Plan, ServiceTraits } from './plan.js';
import { rootStaleness } from './root-volumes.js';
import { findGroupStaleness } from './scaling-group.js';
import type { NodeState } from './situation.js';
import { hasLeader, healthyMember } from './traits.js';

const rank: Record<Place, number> = { unhealthy: 0, absent: 1, follower: 2, replica: 2, leader: 3 };

/** The planner's decision for one node: its replacement (without the canary flag), or the reason for skipping it. */
export type Fate =
  | { readonly kind: 'move'; readonly move: Omit<Move, 'canary'> }
  | { readonly kind: 'skip'; readonly node: string; readonly because: string };

/** Decides for one node whether it needs a new instance, and why. */
export function planNode(state: NodeState, release: Release, traits: ServiceTraits): Fate {
  const node = state.spec.name;
  const { instance, health } = state;
  const change = health === 'absent' ? 'join' : 'return';
  const move = (place: Place, because: string): Fate => ({
    kind: 'move',
    move: { node, place, because, from: instance?.id ?? null, change },
  });
  if (health === 'absent') return move('absent', 'it does not exist yet');
  if (health === 'unhealthy')
    return move('unhealthy', `it is not ${healthyMember(traits)}, so replacing it first costs nothing`);
  const reason = findStaleness(state, release);
  if (reason === null)
    return {
      kind: 'skip',
      node,
      because: `it already runs ${release.image.name} and is ${healthyMember(traits)}`,
    };
  if (!hasLeader(traits)) return move('replica', reason);
  if (state.role === 'leader')
    return move('leader', `${reason}; the leader goes last, so leadership moves once`);
  return move('follower', `${reason}; losing a follower costs no election`);
}

/** Plans a node of a destroyed cluster that is re-created. The node does not count as unhealthy, so no health gate exempts it. */
export function planReturn({ spec }: NodeState): Fate {
  const because = 'its data exists, but it has no instance';
  return { kind: 'move', move: { node: spec.name, place: 'absent', because, from: null, change: 'return' } };
}

/** Orders the node replacements: unhealthy nodes, new nodes, followers, and the leader last. Ties are broken by role, and then by name. */
export function inOrder(
  moves: readonly Omit<Move, 'canary'>[],
  roleOf: (node: string) => MemberAnswer['role'],
  intent: Intent,
): readonly Move[] {
  const turnOf = (node: string): number => (roleOf(node)?.rank ?? 0) * (intent === 'rollback' ? -1 : 1);
  return [...moves]
    .sort(
      (a, b) =>
        rank[a.place] - rank[b.place] || turnOf(a.node) - turnOf(b.node) || (a.node < b.node ? -1 : 1),
    )
    .map((move, at) => {
      const role = roleOf(move.node);
      return {
        ...move,
        canary: at === 0,
        ...(role && { because: `${move.because}; its role is ${role.name}` }),
      };
    });
}

/** Whether a plan only replaces failed nodes of a running cluster. */
export function replacesOnlyFailed({ moves, skipped }: Pick<Plan, 'moves' | 'skipped'>): boolean {
  const isDown = ({ place }: Move): boolean => place === 'unhealthy' || place === 'absent';
  return moves.length > 0 && skipped.length > 0 && moves.every(isDown);
}

/** Whether a plan is an upgrade, a resize or a restart that may wait, unlike a creation, a repair or a rollback. Pure. */
export function isPlannedChange(plan: Plan): boolean {
  if (plan.forms === 'yes' || !['upgrade', 'scale', 'restart'].includes(plan.intent)) return false;
  return plan.conversion !== undefined || plan.resize !== undefined || !replacesOnlyFailed(plan);
}

function findStaleness(state: NodeState, release: Release): string | null {
  if (release.strategy === 'group') return findGroupStaleness(state, release);
  return release.strategy === 'replace-root-volume'
    ? rootStaleness(state, release)
    : staleness(state, release);
}

function staleness({ instance, version }: NodeState, release: Release): string | null {
  if (instance === null) return 'it has no instance';
  if (instance.image !== release.image.id) return `it runs image ${instance.image}, not ${release.image.id}`;
  if (instance.templateVersion !== release.template.version) {
    return `it was launched from template version ${String(instance.templateVersion)}, not ${String(release.template.version)}`;
  }
  if (version !== release.serviceVersion && version !== release.convertsFrom)
    return `it reports version ${version ?? 'unknown'}, not ${release.serviceVersion}`;
  return null;
}
