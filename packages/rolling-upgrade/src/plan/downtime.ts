import type { Downtime } from '../model/downtime.js';
import type { ObservedService } from '../model/observation.js';

/** The data that is unavailable while any of these nodes is stopped, each name once. Pure. */
export function listDowntime(
  { members }: Pick<ObservedService, 'members'>,
  nodes: readonly string[],
): readonly Downtime[] {
  const all = members.flatMap(({ node, answer }) =>
    nodes.includes(node) && answer.kind === 'answered' ? (answer.downtime ?? []) : [],
  );
  return [...new Map(all.map((one) => [one.name, one])).values()];
}
