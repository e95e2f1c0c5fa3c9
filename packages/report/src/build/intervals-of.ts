import type { Entry } from '@moult/rolling-upgrade/internal';
import { stepsTaken } from './steps-taken.js';

/** A named time span to which a write pause can be attributed, in the history checker's format. */
export interface NamedInterval {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/** Every step of a run as a named time span, such as `consul-2 detach-volume`. Cluster-wide steps start with `cluster`. */
export function intervalsOf(entries: readonly Entry[]): readonly NamedInterval[] {
  return stepsTaken(entries).map(({ node, step, from, to }) => ({
    name: `${node ?? 'cluster'} ${step}`,
    from,
    to,
  }));
}

/** The time span of each node's replacement, from just before it was taken down until it was verified. */
export function replacementsOf(
  entries: readonly Entry[],
): readonly (NamedInterval & { readonly node: string })[] {
  const steps = stepsTaken(entries);
  const nodes = [...new Set(steps.flatMap(({ node }) => (node === null ? [] : [node])))];
  return nodes.flatMap((node) => {
    const of = steps.filter((one) => one.node === node);
    const down = of.find(({ step }) => step === 'hand-over' || step === 'take-down');
    if (down === undefined) return [];
    const back = of.findLast(({ step }) => step === 'prove') ?? of.at(-1) ?? down;
    return [{ node, name: `replacement of ${node}`, from: down.from, to: back.to }];
  });
}
