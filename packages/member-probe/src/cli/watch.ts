import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberNumbers } from '../health/health.js';
import type { Probe, Wording, WritingClient } from './probe.js';
import { jsonLine, type Moment, plainLine, screen } from './render.js';
import { exits, type ProgramContext, type TextOut } from './program-context.js';
import { WriteTrial } from './writes.js';

/** Options of the `watch` command. */
export interface WatchOptions {
  readonly json: boolean;
  readonly timeoutMs: number;
  readonly intervalMs: number;
  /** The key for test writes, or null to write nothing. */
  readonly writeKey: string | null;
}

/** Five writes a second detect an outage of 200 ms and add no real load. */
const writeEveryMs = 200;
/** A test write that takes longer than this counts as failed (ms). */
const writeDeadlineMs = 1_000;

/** Displays the cluster's health until the stop signal, which is not a failure. */
export async function watch<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  { look, wording }: Pick<Probe<Client, Reason, Numbers>, 'look' | 'wording'>,
  clients: readonly Client[],
  options: WatchOptions,
  { out, stop, now }: ProgramContext,
): Promise<number> {
  const { timeoutMs, intervalMs, writeKey } = options;
  const trial = writeKey === null ? null : new WriteTrial(clients, writeKey, () => performance.now());
  const show = samplePrinter(out, options.json, wording);
  const over = new AbortController();
  const signal = AbortSignal.any([stop, over.signal]);
  const observing = repeatUntilStopped(signal, intervalMs, async () => {
    const health = await look(clients, { now, signal, deadlineMs: timeoutMs, how: 'again-and-again' });
    show({ health, writes: trial?.seen() ?? { kind: 'not-tried' } });
  });
  const writing = repeatUntilStopped(signal, writeEveryMs, () => trial?.once(writeDeadlineMs, signal));
  try {
    await Promise.all([observing, writing]);
  } finally {
    // If the health polling or the test writes failed, stop the other loop too.
    over.abort();
    await trial?.cleanUp(writeDeadlineMs);
  }
  return exits.healthy;
}

/** Repeats an action until the signal aborts. Errors caused by the abort are ignored; others are passed on. */
async function repeatUntilStopped(
  stop: AbortSignal,
  everyMs: number,
  act: () => Promise<void> | undefined,
): Promise<void> {
  const stopped = (): boolean => stop.aborted;
  while (!stopped()) {
    const next = performance.now() + everyMs;
    try {
      await act();
      await sleep(Math.max(0, next - performance.now()), undefined, { signal: stop });
    } catch (error) {
      if (!stopped()) throw error;
    }
  }
}

/** Returns the function that prints a sample. It redraws the screen on a terminal, and otherwise prints one line. */
function samplePrinter<Reason, Numbers extends MemberNumbers>(
  out: TextOut,
  json: boolean,
  wording: Wording<Reason, Numbers>,
): (moment: Moment<Reason, Numbers>) => void {
  if (json) return (moment) => out.write(`${jsonLine(moment, wording)}\n`);
  if (!out.live) return (moment) => out.write(`${plainLine(moment, wording)}\n`);
  return (moment) => {
    // Clear the whole screen, because redrawing line by line breaks when a line wraps.
    out.write(`\u001b[H\u001b[2J${screen(moment, wording)}\n`);
  };
}
