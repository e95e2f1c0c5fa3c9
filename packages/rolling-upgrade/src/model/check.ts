import { z } from 'zod';

const checkPoints = [
  'run-start',
  'before-node',
  'bake',
  'after-node',
  'before-conversion',
  'run-halt',
  'run-end',
] as const;

/**
 * When a check runs. `run-start`, `run-halt` (which includes pauses) and `run-end` are notifications, whose result does not affect the run.
 * `bake` runs in the background while a replaced node is observed.
 */
export type CheckPoint = (typeof checkPoints)[number];

/** A check as a plan records it. Only the runner knows how to execute it. */
export interface PlannedCheck {
  /** Unique in a plan. A runner must have a check with this name. */
  readonly name: string;
  readonly at: readonly CheckPoint[];
  /** A description for the printed plan. */
  readonly says: string;
  /**
   * Limits `after-node` to the first node, or to every node that is followed by another node or a data conversion. A wave counts as one
   * node. Default: every node.
   */
  readonly nodes?: 'first' | 'between';
  /** Whether the check may request a rollback. Default: false. */
  readonly rollback?: true;
}

/** One check at one point of a run. */
export interface CheckId {
  readonly name: string;
  readonly at: CheckPoint;
  /** The node that is checked. Omitted for check points that concern the whole cluster. */
  readonly node?: string;
}

/** The check that paused a run, and whether it requested a rollback. */
export interface PausingCheck extends CheckId {
  readonly rollback?: true;
}

/** A string that identifies a {@link CheckId} within a run. */
export function checkKey({ name, at, node = '' }: CheckId): string {
  return `${at} ${node} ${name}`;
}

/** Whether checks at this point only notify. */
export function isNotification(at: CheckPoint): boolean {
  return at === 'run-start' || at === 'run-halt' || at === 'run-end';
}

const name = z.string().min(1);
const id = { name, at: z.enum(checkPoints), node: name.exactOptional() };
const rollback = z.literal(true).exactOptional();

/** Validates a {@link PlannedCheck}. */
export const plannedCheckSchema: z.ZodType<PlannedCheck> = z.strictObject({
  name,
  at: z.array(z.enum(checkPoints)),
  says: z.string(),
  nodes: z.enum(['first', 'between']).exactOptional(),
  rollback,
});

/** Validates a {@link CheckId}. */
export const checkIdSchema: z.ZodType<CheckId> = z.strictObject(id);

/** Validates a {@link PausingCheck}. */
export const pausingCheckSchema: z.ZodType<PausingCheck> = z.strictObject({ ...id, rollback });
