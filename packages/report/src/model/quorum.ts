import { z } from 'zod';
import { count, length, stretch, type Stretch } from './instants.js';

/** Who led, in which term; null: no member named one. */
export interface LeaderTerm extends Stretch {
  readonly leader: string | null;
  readonly term: number;
}

/** How often the role passed to another node in a stretch. The same node in a later term is no change, but it is a term. */
export function leaderChanges(reigns: readonly LeaderTerm[], { from, to }: Stretch): number {
  const led = reigns.filter(({ leader }) => leader !== null);
  const begun = led.filter(({ leader }, index) => index > 0 && leader !== led[index - 1]?.leader);
  return begun.filter((reign) => reign.from > from && reign.from <= to).length;
}

/** How many members counted as voters by their own word. */
export interface VoterCount extends Stretch {
  readonly voters: number;
}

/** One node as sampled. */
export interface NodeSampled {
  readonly node: string;
  /** Out of the voters altogether, milliseconds: from the last answer as a voter to the next one. */
  readonly outMs: number;
  readonly out: readonly Stretch[];
  /** Terms begun while this node was replaced; null: it was not. */
  readonly termIncrements: number | null;
  /** Changes of leader meanwhile; null: it was not replaced. */
  readonly leaderChanges: number | null;
}

/** What the members said of themselves, asked many times a second, each asked itself. */
export interface QuorumSeen extends Stretch {
  /** Set if the service has no leader. Voters are then the nodes that were up, and `reigns` is empty. */
  readonly leaderless?: true;
  readonly everyMs: number;
  readonly samples: number;
  readonly members: number;
  readonly fewestVoters: VoterCount;
  readonly leaderChanges: number;
  readonly termIncrements: number;
  readonly reigns: readonly LeaderTerm[];
  readonly voters: readonly VoterCount[];
  readonly nodes: readonly NodeSampled[];
}

const voterCount: z.ZodType<VoterCount> = z.strictObject({ ...stretch, voters: count });

/** Reads what was sampled. */
export const quorumSchema: z.ZodType<QuorumSeen> = z.strictObject({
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
