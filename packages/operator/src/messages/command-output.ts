import type { Reason } from '@moult/service';
import type { NextStep } from '@moult/service/internal';

/** How a command ended. */
export interface OutputSummary {
  readonly reasons: readonly Reason[];
  readonly message: string | null;
  /** The suggested command. */
  readonly next: NextStep | null;
}

/** The fields of a command's result. */
export type ResultFields = Readonly<Record<string, unknown>>;

/** The summary of a command that has reported no outcome. */
export const noOutcome: OutputSummary = { reasons: [], message: null, next: null };

/** Adds a later outcome to a command's summary. Reason codes accumulate, and the last message and the last hint count. Pure. */
export function mergeOutcome(before: OutputSummary, later: OutputSummary): OutputSummary {
  return {
    reasons: [...new Set([...before.reasons, ...later.reasons])],
    message: later.message ?? before.message,
    next: later.next ?? before.next,
  };
}

/** Merges more fields into a result, and concatenates lists. An array, such as the output of `backup list`, is stored in `items`. Pure. */
export function mergeResult(fields: ResultFields | null, more: unknown): ResultFields {
  const added: object = Array.isArray(more) ? { items: more } : (more as object);
  const entries = Object.entries(added).map(([key, value]: [string, unknown]): [string, unknown] => {
    const before = fields?.[key];
    return [key, Array.isArray(before) ? before.concat(value) : value];
  });
  return { ...fields, ...Object.fromEntries(entries) };
}
