import type { NodeSpec } from '../model/release.js';
import type { StepName } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';
import type { Result } from './effect.js';
import { hasPassed, type Progress, subjectOf } from './progress.js';

/** The member that the strategy `group` has added in the place of a node. */
export interface Successor {
  readonly name: string;
  readonly instance: string;
  readonly zone: string;
  readonly address: string;
}

/** The result with which a node's step has passed; undefined until it has. */
export function readResult(progress: Progress, node: string, step: StepName): Result | undefined {
  const state = subjectOf(progress, node).steps[step];
  return state?.kind === 'passed' ? state.result : undefined;
}

/** A node's successor, from its identification until an abort has withdrawn it; otherwise null. */
export function findSuccessor(progress: Progress, node: string): Successor | null {
  const name = readResult(progress, node, 'identify-successor')?.['name'];
  const isWithdrawn =
    hasPassed(progress, node, 'withdraw-member') || 'withdraw-member' in subjectOf(progress, node).attempts;
  if (name === undefined || isWithdrawn) return null;
  const { instance, zone, address } = readResult(progress, node, 'launch') ?? {};
  return { name: String(name), instance: String(instance), zone: String(zone), address: String(address) };
}

/** The name of a node's successor if it has one, and otherwise its own. */
export function nameLatestMember(progress: Progress, node: string): string {
  return findSuccessor(progress, node)?.name ?? node;
}

/** The plan's nodes in their order, where each one that has left is replaced by its successor. A successor's volume is not journaled. */
export function listCurrentNodes(plan: Plan, progress: Progress): readonly NodeSpec[] {
  return plan.nodes.map((node) => {
    const successor = hasPassed(progress, node.name, 'remove-member')
      ? findSuccessor(progress, node.name)
      : null;
    if (successor === null) return node;
    return { name: successor.name, zone: successor.zone, address: successor.address, volume: '' };
  });
}
