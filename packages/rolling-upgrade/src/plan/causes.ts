import { byNode } from '../model/index-of.js';
import { listProblems } from '../model/list-problems.js';
import type { Observation } from '../model/observation.js';
import type { MemberProblem, ProblemKind } from '../model/problem.js';
import type { NodeState } from './situation.js';
import { scarceDisks } from './warnings.js';

/** The problems that can make a service reject intact data. */
const resembleDamage: readonly ProblemKind[] = [
  'bad-setting',
  'disk-full',
  'machine-fault',
  'volume-stalled',
  'wrong-version',
];

/** The problems that a new instance can cure. */
const curedByInstance: readonly ProblemKind[] = ['machine-fault', 'stopped'];

const isDamage = (kind: ProblemKind): boolean => kind === 'damaged-data' || kind === 'stale-data';

/** The problems that a member's driver or log has reported. A rejected login is one, but a timeout is not. */
function listReported({ spec }: NodeState, { service }: Observation): readonly MemberProblem[] {
  const member = byNode(service.members).get(spec.name);
  if (member?.answer.kind === 'silent' && member.answer.heard === 'no-rights') return listProblems(member);
  return member?.answer.problems ?? [];
}

function listKinds(state: NodeState, observation: Observation): readonly ProblemKind[] {
  const isFull = scarceDisks(observation).some(
    (one) => one.node === state.spec.name && one.disk === 'data' && one.state === 'full',
  );
  const kinds = listReported(state, observation).map(({ kind }) => kind);
  return isFull ? ['disk-full', ...kinds] : kinds;
}

/**
 * Whether a member cannot return with its own data. Safety rule: the service must have said so, and nothing else may explain it. A member
 * whose image no running member shares may only be unable to read the data.
 */
export function isDamaged(state: NodeState, states: readonly NodeState[], observation: Observation): boolean {
  const kinds = listKinds(state, observation);
  if (!kinds.some(isDamage)) return false;
  if (kinds.some((kind) => resembleDamage.includes(kind))) return false;
  // Only its peers can have reported on a member without an instance, so no image is in doubt.
  if (state.instance === null) return true;
  // Without a quorum, a running member may be unable to answer, or to finish its start.
  const hasNoFault = (one: NodeState): boolean =>
    listKinds(one, observation).every((kind) => kind === 'catching-up' || kind === 'no-quorum');
  const running = states.filter(
    (one) => one.version !== null || (one.instance !== null && !one.isDown && hasNoFault(one)),
  );
  return running.length === 0 || running.some(({ instance }) => instance?.image === state.instance?.image);
}

/** Whether only a companion of a member is damaged, so that its own data may be the newest. */
export function isDataSpared(state: NodeState, observation: Observation): boolean {
  const damage = listReported(state, observation).filter(({ kind }) => isDamage(kind));
  return damage.every(({ sparesData }) => sparesData === true);
}

/** Whether a member has a problem, and nothing shows that a new instance would cure it. */
export function outlastsInstance(state: NodeState, observation: Observation): boolean {
  const kinds = listKinds(state, observation);
  if (kinds.includes('disk-full')) return true;
  return kinds.length > 0 && !kinds.some((kind) => curedByInstance.includes(kind));
}
