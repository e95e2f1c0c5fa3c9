import type { Ports } from '@moult/rolling-upgrade';
import type {
  MemberProblem,
  ObservedMember,
  ProblemKind,
  UnsafeSetting,
  VolumeStall,
} from '@moult/rolling-upgrade/internal';
import { vi } from 'vitest';
import { SimulatedOperator } from './simulated-operator.js';

/** A problem whose message names its kind. */
export const problem = (kind: ProblemKind): MemberProblem => ({ kind, message: `the cause is ${kind}` });

/** A problem that a command cures. */
export const lock: MemberProblem = {
  ...problem('blocked'),
  remedy: { instruction: 'Unlock it.', command: { via: 'connect', words: ['shell', 'unlock(); exit'] } },
};

/** A simulated cluster, and the problems that a test gives its members, by node. */
interface TroubledCluster {
  readonly operator: SimulatedOperator;
  /** Members that do not answer. One without problems only times out. */
  readonly down: Record<string, MemberProblem[] | undefined>;
  readonly running: Record<string, MemberProblem[] | undefined>;
  /** Members that reject the login. */
  readonly denied: Set<string>;
  /** The stalls that the nodes' instances report. */
  readonly stalls: Record<string, VolumeStall | undefined>;
}

/** Creates a healthy cluster whose members a test can give problems. */
export function createCluster(
  [nodes, mostNodes]: readonly [number, number] = [3, 3],
  unsafe: readonly UnsafeSetting[] = [],
): TroubledCluster {
  const operator = new SimulatedOperator(nodes, mostNodes);
  const cluster: TroubledCluster = { operator, down: {}, running: {}, denied: new Set(), stalls: {} };
  const createHands = operator.scenario.hands.bind(operator.scenario);
  vi.spyOn(operator.scenario, 'hands').mockImplementation((faults) => {
    const hands = createHands(faults);
    const observe = hands.ports.driver.look.bind(hands.ports.driver);
    const inspect: typeof observe = async (names, ...rest) => {
      const seen = await observe(names, ...rest);
      const members = seen.members.map((one) => ({ ...one, answer: toAnswer(cluster, one) }));
      return { ...seen, unsafe, members };
    };
    Object.assign(hands.ports.driver, { look: inspect });
    addStalls(hands.ports.eyes, cluster);
    return hands;
  });
  return cluster;
}

function addStalls(eyes: Ports['eyes'], { stalls }: TroubledCluster): void {
  const observe = eyes.guests.bind(eyes);
  const guests: typeof observe = async (...query) =>
    (await observe(...query)).map((guest) => {
      const { answer } = guest;
      if (answer.kind !== 'answered' || answer.volume.kind !== 'mounted') return guest;
      const stall = stalls[answer.volume.node];
      return stall ? { ...guest, answer: { ...answer, volume: { ...answer.volume, stall } } } : guest;
    });
  Object.assign(eyes, { guests });
}

function toAnswer(
  { down, running, denied }: TroubledCluster,
  { node, answer }: ObservedMember,
): ObservedMember['answer'] {
  if (denied.has(node)) return { kind: 'silent', because: 'wrong password', heard: 'no-rights' };
  if (down[node]?.length === 0) return { kind: 'silent', because: 'timeout' };
  if (down[node] !== undefined) return { kind: 'silent', because: 'refused', problems: down[node] };
  if (running[node] === undefined) return answer;
  return { ...answer, ...(answer.kind === 'answered' && { healthy: false }), problems: running[node] };
}
