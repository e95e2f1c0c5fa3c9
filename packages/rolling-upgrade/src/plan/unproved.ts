import type { Plan, ServiceTraits } from './plan.js';
import { isDescribed } from './traits.js';

const gaps = {
  sentinel: 'a restarted member has the latest writes',
  member: 'a restarted member is the same member as before',
  digest: 'all members belong to the same cluster',
} as const;

/** A successor is meant to be another member. */
const successorGaps = {
  ...gaps,
  sentinel: 'a successor reads the latest writes by itself',
  member: [],
} as const;

/** The checks that a description omits. They matter only to a plan that takes running members down by choice. Pure. */
export function warnOfUnproved(
  traits: ServiceTraits,
  intent: Plan['intent'],
  strategy?: Plan['strategy'],
): readonly string[] {
  if (!isDescribed(traits) || !['upgrade', 'rollback', 'restart'].includes(intent)) return [];
  return (traits.unproved ?? [])
    .flatMap((proof) => (strategy === 'group' ? successorGaps : gaps)[proof])
    .map(
      (gap) => `This run cannot verify that ${gap}. It relies on the other health checks of ${traits.name}.`,
    );
}
