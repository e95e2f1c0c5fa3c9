import { z } from 'zod';
import type { Value } from '../history/operation.js';
import { type Problem, problemsOf } from '../history/problem.js';
import { type FileContent, decodeText } from '../history/file-content.js';

/** The value of one key on one member at the end of the test. */
export interface Held {
  readonly value: Value;
  /** The member's modification index (Consul: ModifyIndex; etcd: mod_revision), if it has one. */
  readonly index?: number | undefined;
}

/**
 * Final values by member and key, read from each member directly after traffic has ended and all members have caught up. An unlisted key is
 * absent on that member.
 */
export type FinalReads = ReadonlyMap<string, ReadonlyMap<string, Held>>;

const heldSchema = z.strictObject({ value: z.string().nullable(), index: z.number().int().optional() });
const fileSchema = z.record(z.string().min(1), z.record(z.string(), heldSchema));

/** The contents of a final-reads file, or its validation problems. */
export type ParsedFinalReads =
  | { readonly kind: 'final-reads'; readonly members: FinalReads }
  | { readonly kind: 'invalid'; readonly problems: readonly Problem[] };

/** Reads `{"member": {"key": {"value": "…", "index": 7}}}`. A file without members is refused: it would prove nothing. */
export function parseFinalReads(saved: FileContent): ParsedFinalReads {
  let json: unknown;
  try {
    json = JSON.parse(decodeText(saved));
  } catch {
    return { kind: 'invalid', problems: [{ line: 1, message: 'the file is not JSON' }] };
  }
  const parsed = fileSchema.safeParse(json);
  if (!parsed.success) return { kind: 'invalid', problems: problemsOf(1, parsed.error) };
  const members = Object.entries(parsed.data).map(
    ([member, keys]) => [member, new Map(Object.entries(keys))] as const,
  );
  if (members.length === 0)
    return { kind: 'invalid', problems: [{ line: 1, message: 'the file names no member' }] };
  return { kind: 'final-reads', members: new Map(members) };
}
