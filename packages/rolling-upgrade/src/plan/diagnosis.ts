import type { Observation } from '../model/observation.js';
import { quorumOf } from '../model/quorum.js';
import type { Release } from '../model/release.js';
import { describeDataLoss, isFounding } from './data-loss.js';
import { type NodeState, nodeStates } from './situation.js';

/** The next step towards a healthy cluster. */
export type NextRepair =
  /** Give these nodes a new instance; rebuild those that have lost their data. */
  | { readonly kind: 'replace'; readonly nodes: readonly string[] }
  /** Too many instances are unreachable. Their members may still serve clients, so only a person may stop them. */
  | { readonly kind: 'stop'; readonly instances: readonly string[] }
  /** Too few members have their data to form a quorum. */
  | { readonly kind: 'restore' };

/** The unhealthy nodes of a cluster, their causes, and the next repair. */
export interface Diagnosis {
  /** The nodes that are not healthy voters. */
  readonly out: readonly string[];
  /** The unhealthy nodes that have lost their data. */
  readonly lost: readonly string[];
  /** A sentence for each cause that is known. */
  readonly problems: readonly string[];
  /** Null if every node is healthy, or if a new instance would not help. */
  readonly next: NextRepair | null;
}

/** Names the broken nodes and the next repair. The planner accepts every `replace` that it proposes. Pure. */
export function diagnose(release: Pick<Release, 'nodes' | 'settings'>, observation: Observation): Diagnosis {
  const states = nodeStates(release, observation);
  const out = states.filter(({ health }) => health !== 'healthy');
  // An unfinished creation needs no repair: running `create` again completes it.
  const next = isFounding(release.nodes, observation) ? null : nextRepair(states, out);
  const verdict = next === null || next.kind === 'replace' ? [] : [obstacles[next.kind]];
  const lost = namesOf(out.filter((state) => state.lost !== null));
  return { out: namesOf(out), lost, problems: [...out.flatMap(problemOf), ...verdict], next };
}

const obstacles = {
  stop: 'Too many instances are unreachable to replace them safely, because their members may still serve clients. Check your SSH access first. If they hang, stop them.',
  restore: 'Too few members have their data to form a quorum, so none can be rebuilt from the others.',
} as const;

function nextRepair(states: readonly NodeState[], out: readonly NodeState[]): NextRepair | null {
  const quorum = quorumOf(states.length);
  const lost = out.filter((state) => state.lost !== null);
  if (states.length - lost.length < quorum) return { kind: 'restore' };
  const unreachable = out.filter((state) => state.lost === null && state.isUnreachable);
  if (states.length - lost.length - unreachable.length < quorum)
    return { kind: 'stop', instances: unreachable.flatMap(({ instance }) => instance?.id ?? []) };
  const down = out.filter((state) => state.lost === null && state.isDown && state.history !== 'blank');
  if (down.length > 0) return { kind: 'replace', nodes: namesOf(down) };
  // Without a quorum, running members are unhealthy whatever the state of their instances, so replacing them would not help.
  if (states.length - out.length < quorum) return null;
  const [first] = [...out.filter((state) => state.lost === null), ...lost];
  return first === undefined ? null : { kind: 'replace', nodes: [first.spec.name] };
}

function problemOf({ spec, lost, instance, isDown, isUnreachable }: NodeState): readonly string[] {
  if (lost !== null) return [`${spec.name} has lost its data: ${describeDataLoss(lost)}.`];
  if (instance === null) return isDown ? [`${spec.name} has no instance.`] : [];
  if (instance.state !== 'running')
    return [`The instance ${instance.id} of ${spec.name} is ${instance.state}.`];
  if (isUnreachable) return [`The instance ${instance.id} of ${spec.name} runs, but is unreachable.`];
  return isDown ? [`The service on ${spec.name} is not running.`] : [];
}

function namesOf(states: readonly NodeState[]): readonly string[] {
  return states.map(({ spec }) => spec.name);
}
