import { subjectOf } from '../journal/progress.js';
import { closing, type StepName, stepNames } from '../model/step-name.js';
import { findOpenConversion } from './data-site.js';
import { nodesOut, type Situation, unfinished } from './site.js';

/**
 * How long (ms) an abort waits for the started members of a new cluster to become healthy. That is enough for an election, and no
 * application depends on the cluster yet.
 */
const formationMs = 60_000;

/** The work that precedes the end of a run that is being aborted. `because` is the operator's reason. */
export type AbortWait = { readonly because: string } & (
  | { readonly kind: 'cleanup' | 'conversion' }
  /** A node of an Auto Scaling group keeps either its old member or its successor. */
  | { readonly kind: 'successor'; readonly node: string }
  /** Every member must start. They then get `healthyMs` to become healthy. */
  | { readonly kind: 'creation'; readonly healthyMs: number }
  /** The nodes that are out, each with its unfinished steps. */
  | { readonly kind: 'nodes'; readonly nodes: readonly { node: string; steps: readonly StepName[] }[] }
);

/** Returns what the abort of a run waits for, according to the journal. Null if the run is not being aborted. */
export function findAbortWait(run: Pick<Situation, 'plan' | 'progress'>): AbortWait | null {
  const { plan, progress } = run;
  if (progress.phase.kind !== 'aborting') return null;
  const { because, after } = progress.phase;
  if (findOpenConversion(run) !== null) return { because, kind: 'conversion' };
  const nodes = nodesOut(run).map((node) => {
    const { steps } = subjectOf(progress, node);
    return { node, steps: stepNames.filter((step) => (steps[step]?.kind ?? 'passed') !== 'passed') };
  });
  const node = nodes[0]?.node;
  if (plan.strategy === 'group' && node !== undefined) return { because, kind: 'successor', node };
  if (after !== null || nodes.length === 0) return { because, kind: 'cleanup' };
  if (plan.intent === 'create') return { because, kind: 'creation', healthyMs: formationMs };
  return { because, kind: 'nodes', nodes };
}

/**
 * Whether the abort of a creation stops waiting for its members. Safety rule: only once every member has started, so that the cluster
 * can still form without a repair.
 */
export function isCreationAbandoned(situation: Situation): boolean {
  const { plan, progress, observation } = situation;
  if (plan.intent !== 'create') return false;
  const provedSince = unfinished(situation).map(({ node }) => subjectOf(progress, node).steps.prove?.at);
  if (!provedSince.every((at) => at !== undefined)) return false;
  // A runner that takes over during the cleanup does not wait again.
  if (Object.keys(subjectOf(progress, closing).steps).length > 0) return true;
  return observation.at - Math.max(progress.attachedAt, ...provedSince) > formationMs;
}
