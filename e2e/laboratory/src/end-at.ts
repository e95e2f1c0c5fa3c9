/**
 * Preloaded into a command with `node --import`. It kills or freezes its own process at an exact journal write, which an external signal
 * cannot time. `MOULT_TEST_END_AT` gives the point as JSON.
 */
import { writeSync } from 'node:fs';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';

/** A point in a run, and the signal that the process sends itself there. */
export interface Moment {
  /** Whether the signal comes immediately after or immediately before the journal entry is written. */
  readonly when: 'written' | 'not-yet-written';
  readonly fact: string;
  readonly step: string;
  /** SIGKILL kills the process; SIGSTOP freezes it. */
  readonly signal: 'SIGKILL' | 'SIGSTOP';
}

const momentSchema: z.ZodType<Moment> = z.strictObject({
  when: z.enum(['written', 'not-yet-written']),
  fact: z.string(),
  step: z.string(),
  signal: z.enum(['SIGKILL', 'SIGSTOP']),
});

const entrySchema = z.looseObject({ fact: z.looseObject({ kind: z.string(), step: z.string().optional() }) });

const moment = momentSchema.parse(JSON.parse(process.env['MOULT_TEST_END_AT'] ?? ''));

/** Whether an S3 request writes the selected journal entry. */
function appendsIt(command: unknown): boolean {
  if (!(command instanceof PutObjectCommand)) return false;
  const { Key = '', Body } = command.input;
  if (!Key.includes('/journal/') || typeof Body !== 'string') return false;
  const entry = entrySchema.safeParse(JSON.parse(Body));
  return entry.success && entry.data.fact.kind === moment.fact && entry.data.fact.step === moment.step;
}

let ended = false;

function end(): void {
  ended = true;
  writeSync(2, `\n${moment.signal} to itself\n`);
  process.kill(process.pid, moment.signal);
}

type Send = (this: unknown, ...args: unknown[]) => Promise<unknown>;
const client = S3Client.prototype as unknown as { send: Send };
const send = client.send;

client.send = async function (...args) {
  const here = !ended && appendsIt(args[0]);
  if (here && moment.when === 'not-yet-written') end();
  const answer = await send.apply(this, args);
  if (here && moment.when === 'written') end();
  return answer;
};
