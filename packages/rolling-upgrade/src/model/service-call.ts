import { z } from 'zod';

/** The points of a run at which a service's own calls are sent. Each is a step. */
export const callPoints = [
  'before-run',
  'before-stop',
  'after-start',
  'after-catch-up',
  'after-run',
] as const;

/** A point of a run at which a service's own calls are sent. */
export type CallPoint = (typeof callPoints)[number];

/** A call that a service needs around a run or a node's restart, such as one that restricts shard allocation. */
export interface ServiceCall {
  /** Unique among the service's calls. */
  readonly name: string;
  readonly point: CallPoint;
  /** How long the driver keeps trying it. */
  readonly timeoutMs: number;
  /** Present if it can be undone. */
  readonly hasUndo?: true;
  /** Present if a value is read and journaled first, which the undo restores. */
  readonly hasSave?: true;
  /** Present if any member can receive it. */
  readonly isShared?: true;
}

/** A call that may have been sent, and that is not undone yet. */
export interface PendingUndo {
  readonly name: string;
  /** Omitted for a call around the run. */
  readonly node?: string;
  /** The value from before the call, as the driver has encoded it. */
  readonly saved?: string;
}

/** The nodes that a run is working on. A driver may limit its expensive queries to them. */
export interface ObservationFocus {
  /** The nodes that need `stopBlockers`. */
  readonly stopping: readonly string[];
  /** The nodes that need `waitsFor` and `sentinel`. */
  readonly returning: readonly string[];
  /** The lag that the run allows. Omitted if it has the default. */
  readonly maxLag?: number;
}

const flag = z.literal(true).exactOptional();

/** Validates a {@link ServiceCall} from a plan. */
export const serviceCallSchema: z.ZodType<ServiceCall> = z.strictObject({
  name: z.string(),
  point: z.enum(callPoints),
  timeoutMs: z.number().positive(),
  hasUndo: flag,
  hasSave: flag,
  isShared: flag,
});

/** Validates a {@link PendingUndo} from a plan. */
export const pendingUndoSchema: z.ZodType<PendingUndo> = z.strictObject({
  name: z.string(),
  node: z.string().exactOptional(),
  saved: z.string().exactOptional(),
});
