import type { Check } from '@moult/report/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import type { QuorumSample } from '../traffic/sampler.js';

/** The nodes that a rehearsal samples: in a resize, those that are members throughout. Pure. */
export function listSampledNodes({ nodes, skipped, resize }: Plan): readonly string[] {
  return resize === undefined ? nodes.map(({ name }) => name) : skipped.map(({ node }) => node);
}

/** Checks that the members reported every size between the old and the new one, in order. Empty if they report no member list. Pure. */
export function checkMemberChanges(
  samples: readonly QuorumSample[],
  { from, to }: NonNullable<Plan['resize']>,
): readonly Check[] {
  const lists = samples.flatMap(({ answer }) =>
    answer.kind === 'answered' && answer.configuration !== null ? [answer.configuration] : [],
  );
  if (lists.length === 0) return [];
  const distinct = new Map(lists.map((ids) => [ids.join(), ids.length]));
  const sizes = [...distinct.values()].join(' → ');
  const wanted = Array.from({ length: Math.abs(to - from) + 1 }, (_, at) => from + at * Math.sign(to - from));
  const held = sizes === wanted.join(' → ') && lists.at(-1)?.length === to ? 'yes' : 'no';
  return [{ name: 'members joined or left one at a time', held, evidence: `${sizes} members` }];
}
