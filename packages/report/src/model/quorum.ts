import { z } from 'zod';
import { count, length, stretch, type Stretch } from './instants.js';

/** The leader of a term. `leader` is null if no member named one. */
export interface LeaderTerm extends Stretch {
  readonly leader: string | null;
  /** 0 if the service reports no terms. */
  readonly term: number;
}

/** The number of leader changes in a time span. Re-electing the same node starts a term, but is not a change. */
export function leaderChanges(leaderTerms: readonly LeaderTerm[], { from, to }: Stretch): number {
  const led = leaderTerms.filter(({ leader }) => leader !== null);
  const begun = led.filter(({ leader }, index) => index > 0 && leader !== led[index - 1]?.leader);
  return begun.filter((leaderTerm) => leaderTerm.from > from && leaderTerm.from <= to).length;
}

/** Whether the members reported election terms. A described service reports only its leader. */
export function hasTerms({ reigns }: Pick<ObservedQuorum, 'reigns'>): boolean {
  return reigns.length === 0 || reigns.some(({ term }) => term > 0);
}

/** The number of members that reported being voters during a time span. */
export interface VoterCount extends Stretch {
  readonly voters: number;
}

/** The sampling results of one node. */
export interface NodeSampled {
  readonly node: string;
  /** The total time that the node was not a voter (ms). Each absence lasts from its last response as a voter to its next one. */
  readonly outMs: number;
  readonly out: readonly Stretch[];
  /** The number of terms started during this node's replacement; null if it was not replaced. */
  readonly termIncrements: number | null;
  /** The number of leader changes during this node's replacement; null if it was not replaced. */
  readonly leaderChanges: number | null;
}

/** The quorum over time, from querying each member directly several times a second. */
export interface ObservedQuorum extends Stretch {
  /** Set if the service has no leader. Voters are then the nodes that were up, and `reigns` is empty. */
  readonly leaderless?: true;
  readonly everyMs: number;
  readonly samples: number;
  readonly members: number;
  readonly fewestVoters: VoterCount;
  readonly leaderChanges: number;
  readonly termIncrements: number;
  /** The leader's terms, oldest first. */
  readonly reigns: readonly LeaderTerm[];
  readonly voters: readonly VoterCount[];
  readonly nodes: readonly NodeSampled[];
}

const voterCount: z.ZodType<VoterCount> = z.strictObject({ ...stretch, voters: count });

/** Validates a {@link ObservedQuorum}. */
export const quorumSchema: z.ZodType<ObservedQuorum> = z.strictObject({
  ...stretch,
  leaderless: z.literal(true).exactOptional(),
  everyMs: length,
  samples: count,
  members: z.int().positive(),
  fewestVoters: voterCount,
  leaderChanges: count,
  termIncrements: count,
  reigns: z.array(z.strictObject({ ...stretch, leader: z.string().nullable(), term: count })),
  voters: z.array(voterCount),
  nodes: z.array(
    z.strictObject({
      node: z.string(),
      outMs: length,
      out: z.array(z.strictObject(stretch)),
      termIncrements: count.nullable(),
      leaderChanges: count.nullable(),
    }),
  ),
});
