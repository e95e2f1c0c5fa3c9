import type { Entry, Plan } from '@moult/rolling-upgrade/internal';
import type { NodeRow } from '../model/node-row.js';
import type { ObservedQuorum } from '../model/quorum.js';
import type { StepTaken } from './steps-taken.js';

/** An observation of a node, from the cloud and from its member. Unknown values are null. */
export interface ObservedNode {
  readonly instance: string | null;
  readonly volume: string | null;
  readonly address: string | null;
  readonly nodeId: string | null;
  readonly version: string | null;
}

/** The observations of a node before and after the run. */
export interface NodeFacts {
  readonly node: string;
  readonly before: ObservedNode | null;
  readonly after: ObservedNode | null;
}

/** The inputs of the node table. */
export interface NodeParts {
  readonly plan: Plan;
  readonly entries: readonly Entry[];
  readonly steps: readonly StepTaken[];
  readonly nodes: readonly NodeFacts[];
  readonly quorum: ObservedQuorum | null;
}

const unsampled = { outMs: null, termIncrements: null, leaderChanges: null };

/** One row per node, in the plan's order. Instances that were not observed are taken from the plan and the journal. */
export function nodeRowsOf(parts: NodeParts): readonly NodeRow[] {
  const launched = launchedInstances(parts.entries);
  return parts.plan.nodes.map(({ name: node, zone }) => {
    const { before, after } = parts.nodes.find((one) => one.node === node) ?? { before: null, after: null };
    const both = (fact: keyof ObservedNode): NodeRow['nodeId'] => ({
      before: before?.[fact] ?? null,
      after: after?.[fact] ?? null,
    });
    const instance = both('instance');
    const { outMs, termIncrements, leaderChanges } =
      parts.quorum?.nodes.find((one) => one.node === node) ?? unsampled;
    return {
      node,
      zone,
      volume: both('volume'),
      address: both('address'),
      nodeId: both('nodeId'),
      version: both('version'),
      instance: {
        before: instance.before ?? parts.plan.moves.find((move) => move.node === node)?.from ?? null,
        after: instance.after ?? launched.get(node) ?? null,
      },
      replacedMs: replacedMs(parts.steps.filter((step) => step.node === node)),
      outMs,
      termIncrements,
      leaderChanges,
    };
  });
}

/** The last instance launched for each node. Earlier ones may have failed. */
function launchedInstances(entries: readonly Entry[]): ReadonlyMap<string, string> {
  const launched = new Map<string, string>();
  for (const { fact } of entries) {
    if (fact.kind !== 'effect-done' || fact.step !== 'launch') continue;
    const instance = fact.result['instance'];
    if (typeof instance === 'string') launched.set(fact.subject, instance);
  }
  return launched;
}

function replacedMs(steps: readonly StepTaken[]): number | null {
  if (steps.length === 0) return null;
  return Math.max(...steps.map(({ to }) => to)) - Math.min(...steps.map(({ from }) => from));
}
