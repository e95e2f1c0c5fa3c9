import type { ClusterEvent } from '@moult/operator/internal/api';
import { z } from 'zod';

/** The version of the result document and the events. Adding a field or an event type does not change it. */
export const outputVersion = 1;

/** The generic result that `--json` prints for a command that has no command-specific JSON output. */
export interface CommandResult {
  readonly version: typeof outputVersion;
  readonly command: string;
  readonly exitCode: number;
  readonly reasons: readonly string[];
  readonly message: string | null;
  readonly next: string | null;
  readonly data: Readonly<Record<string, unknown>> | null;
}

/** The fields of an event that depend on its type. */
export type EventBody =
  | { readonly type: 'started'; readonly command: string }
  | ClusterEvent
  | ({ readonly type: 'result' } & Omit<CommandResult, 'version'>);

/** A line of `--events`. `time` is in ISO 8601. */
export type CommandEvent = { readonly version: typeof outputVersion; readonly time: string } & EventBody;

const version = z.literal(outputVersion);
const common = { version, time: z.iso.datetime() };

const result = {
  command: z.string(),
  exitCode: z.int(),
  // Reason codes are plain strings instead of an enum, because a later Moult version may add codes.
  reasons: z.array(z.string()),
  message: z.string().nullable(),
  next: z.string().nullable(),
  data: z.record(z.string(), z.unknown()).nullable(),
};

const entry = z.object({
  seq: z.int(),
  id: z.string(),
  at: z.number(),
  by: z.string(),
  fact: z.looseObject({ kind: z.string() }),
});

const wait = z.object({ subject: z.string(), step: z.string(), gate: z.string(), message: z.string() });

/** Parses the result document of `--json`. */
export const commandResultSchema: z.ZodType<CommandResult> = z.object({ version, ...result });

/** Parses one line of `--events`. */
export const commandEventSchema: z.ZodType<CommandEvent> = z.discriminatedUnion('type', [
  z.object({ ...common, type: z.literal('started'), command: z.string() }),
  z.object({ ...common, type: z.literal('journal'), entry }),
  z.object({ ...common, type: z.literal('waiting'), waits: z.array(wait) }),
  z.object({
    ...common,
    type: z.literal('call'),
    subject: z.string(),
    effect: z.string(),
    outcome: z.enum(['again', 'refused', 'unknown']),
    message: z.string(),
  }),
  z.object({ ...common, type: z.literal('unreachable'), message: z.string() }),
  z.object({ ...common, type: z.literal('result'), ...result }),
]);
