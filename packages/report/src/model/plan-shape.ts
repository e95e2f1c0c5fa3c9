import { z } from 'zod';

/** One node in the plan's order. */
interface PlannedMove {
  readonly node: string;
  readonly place: 'absent' | 'unhealthy' | 'follower' | 'leader' | 'replica';
  /** The reason for the node's position in the replacement order. */
  readonly because: string;
  readonly canary: boolean;
  /** The number of the batch of nodes that are replaced together. Omitted if nodes are replaced one at a time. */
  readonly wave?: number;
}

/** The part of the approved plan that is comparable between environments. */
export interface PlanShape {
  /** The plan's identity, SHA-256 in hex. */
  readonly hash: string;
  readonly intent: 'create' | 'upgrade' | 'heal' | 'scale' | 'rollback' | 'restart';
  readonly strategy: 'swap' | 'replace' | 'replace-root-volume' | 'restart' | 'group';
  readonly service: string;
  readonly serviceVersion: string;
  readonly nodes: number;
  readonly moves: readonly PlannedMove[];
  readonly skipped: readonly { readonly node: string; readonly because: string }[];
  readonly cautions: readonly string[];
  /** Every setting by name, deadlines as `deadline <step>`; durations in milliseconds. */
  readonly settings: Readonly<Record<string, string | number>>;
}

/** Validates a {@link PlanShape}. */
export const planShapeSchema: z.ZodType<PlanShape> = z.strictObject({
  hash: z.string(),
  intent: z.enum(['create', 'upgrade', 'heal', 'scale', 'rollback', 'restart']),
  strategy: z.enum(['swap', 'replace', 'replace-root-volume', 'restart', 'group']),
  service: z.string(),
  serviceVersion: z.string(),
  nodes: z.int().positive(),
  moves: z.array(
    z.strictObject({
      node: z.string(),
      place: z.enum(['absent', 'unhealthy', 'follower', 'leader', 'replica']),
      because: z.string(),
      canary: z.boolean(),
      wave: z.int().positive().exactOptional(),
    }),
  ),
  skipped: z.array(z.strictObject({ node: z.string(), because: z.string() })),
  cautions: z.array(z.string()),
  settings: z.record(z.string(), z.union([z.string(), z.number()])),
});
