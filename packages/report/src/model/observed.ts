import { z } from 'zod';

/** The image that a node ran before and after a run; null if it had no instance or was not observed. */
interface NodeImages {
  readonly node: string;
  readonly before: string | null;
  readonly after: string | null;
}

/** The test writes of one command, as seen from the operator's machine. Durations are milliseconds. */
export interface TestWrites {
  readonly acknowledged: number;
  readonly failed: number;
  /** The longest time between two acknowledged writes, an upper bound of the cluster's pause. */
  readonly longestGapMs: number;
  /** The part of that gap in which the operator's machine was stalled or connecting. */
  readonly ownDelayMs: number;
  /**
   * Present if writes were sent by a slow command. The gap then omits its usual duration and the rest between writes, at most this much in
   * all, and is no upper bound.
   */
  readonly resolutionMs?: number;
}

/** The operator's observations of a run on a live cluster. */
export interface Observed {
  readonly images: readonly NodeImages[];
  /** One entry for each command of the run that recorded test writes. */
  readonly testWrites: readonly TestWrites[];
}

/** Validates an {@link Observed}. */
export const observedSchema: z.ZodType<Observed> = z.strictObject({
  images: z.array(
    z.strictObject({ node: z.string(), before: z.string().nullable(), after: z.string().nullable() }),
  ),
  testWrites: z.array(
    z.strictObject({
      acknowledged: z.number(),
      failed: z.number(),
      longestGapMs: z.number(),
      ownDelayMs: z.number(),
      resolutionMs: z.number().exactOptional(),
    }),
  ),
});

/** The coarsest resolution (ms) of a run's test writes; 0 if their gaps omit nothing. */
export function findResolution(observed: Observed | undefined): number {
  return Math.max(0, ...(observed?.testWrites ?? []).map(({ resolutionMs = 0 }) => resolutionMs));
}
