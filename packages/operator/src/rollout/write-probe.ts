import { setTimeout as sleep } from 'node:timers/promises';
import { travelMs, WriteTrial, type WritingClient } from '@moult/member-probe/internal';
import type { TestWrites } from '@moult/report/internal';
import type { RunEvent } from '@moult/rolling-upgrade/internal';
import type { KeyValueClient, MarkerWrites, MemberTiming } from '@moult/service';
import { MarkerWriter } from './marker-writer.js';
import { OwnDelay } from './own-delay.js';
import {
  lineOnChange,
  ownDelayLine,
  resolutionLine,
  writesSummaryLine,
  type ReportedWrites,
} from './writes-line.js';

/** The interval between test writes (ms). Two writes per second detect a gap of half a second, and add negligible load. */
const everyMs = 500;
/** The timeout of a test write (ms), without its round trips. A slower one counts as failed. */
const deadlineMs = 1_000;
/** The most time (ms) that a write's timeout grows by while this machine is slow. More would hide the end of a pause. */
const maxExtraMs = 4_000;
const key = 'moult/watch/upgrade';

/** The cluster that a probe writes to, and the receivers of its results. */
interface Watched extends Pick<MemberTiming, 'roundTripMs'> {
  readonly nodes: readonly string[];
  /** A client of the node's current member. */
  readonly writer: (node: string) => Promise<Pick<KeyValueClient, 'delete' | 'write'>>;
  readonly say: (line: string) => void;
  readonly onWrites?: ((writes: TestWrites) => void) | undefined;
  /** Delays the writes, and provides the clock of their gaps. */
  readonly pace?: Pick<MarkerWriter, 'now' | 'resolutionMs' | 'rest'>;
}

/** Runs {@link withWriteProbe} with a service's marker. `work` must pass the events of its run to `follow`. */
export function withMarkerProbe<Value>(
  watched: Omit<Watched, 'writer'>,
  writes: MarkerWrites,
  work: (follow: (event: RunEvent) => void) => Promise<Value>,
): Promise<Value> {
  const pace = new MarkerWriter(writes, watched.nodes, () => travelMs(watched));
  const writer: Watched['writer'] = () =>
    Promise.resolve({ write: (_key, _value, limits) => pace.write(limits), delete: () => Promise.resolve() });
  return withWriteProbe({ ...watched, nodes: ['any member'], writer, pace }, () =>
    work(pace.follow.bind(pace)),
  );
}

/**
 * Runs `work` while repeatedly writing one key through any member that accepts it. Reports when writes stop and resume, and finally the longest gap. The
 * probe does not affect the result of `work`.
 */
export async function withWriteProbe<Value>(watched: Watched, work: () => Promise<Value>): Promise<Value> {
  const { nodes, writer, say, pace } = watched;
  using own = new OwnDelay();
  const members = nodes.map((node) => retryingWriter(node, () => own.measure(() => writer(node))));
  const trial = new WriteTrial(members, key, () => (pace ?? performance).now(), { warmUp: true });
  const over = new AbortController();
  const writing = writeUntil(over.signal, trial, own, watched);
  try {
    return await work();
  } finally {
    over.abort();
    const ownDelayMs = await writing;
    const writes = trial.seen();
    const summary = writesSummaryLine(writes, watched.roundTripMs?.());
    if (summary !== null && writes.kind === 'tried') {
      const resolutionMs = pace?.resolutionMs ?? 0;
      for (const line of [summary, ownDelayLine(ownDelayMs), resolutionLine(resolutionMs)])
        if (line !== null) say(line);
      const { acknowledged, failed, longestGapMs } = writes;
      watched.onWrites?.({
        acknowledged,
        failed,
        longestGapMs: Math.round(longestGapMs),
        ownDelayMs,
        ...(resolutionMs > 0 && { resolutionMs }),
      });
    }
    await trial.cleanUp(deadlineMs + travelMs(watched));
  }
}

/** Writes until `over` aborts. Returns this machine's delay (ms) within the longest gap. */
async function writeUntil(
  over: AbortSignal,
  trial: WriteTrial,
  own: OwnDelay,
  watched: Watched,
): Promise<number> {
  const clock = watched.pace ?? performance;
  let said: ReportedWrites = 'nothing';
  let longest = { gapMs: 0, ownMs: 0 };
  let previous = { acknowledged: 0, gapStart: clock.now() };
  const review = (): void => {
    const [writes, ownMs, now] = [trial.seen(), own.read(), clock.now()];
    if (writes.kind === 'not-tried') return;
    const { acknowledged, longestGapMs: gapMs, sinceMs } = writes;
    if (gapMs > longest.gapMs) longest = { gapMs, ownMs: Math.min(ownMs, gapMs) };
    const told = lineOnChange(said, writes, {
      travelMs: travelMs(watched),
      ownMs,
      gapMs: now - previous.gapStart,
    });
    said = told.said;
    if (told.line !== null && !over.aborted) watched.say(told.line);
    if (acknowledged > previous.acknowledged) own.reset();
    previous = { acknowledged, gapStart: now - sinceMs };
  };
  // Write outages are also printed from a timer, because the write loop may block on a connection for as long as the outage lasts.
  const telling = setInterval(review, everyMs);
  try {
    while (!over.aborted) {
      if (watched.pace !== undefined && (await watched.pace.rest(over).catch(() => false))) own.reset();
      const next = performance.now() + everyMs;
      const extraMs = Math.min(Math.round(own.read()), maxExtraMs);
      // `once` rejects only when it is aborted because the work has ended. It counts failed writes instead of throwing.
      await trial.once(deadlineMs + travelMs(watched) + extraMs, over).catch(() => undefined);
      review();
      await sleep(Math.max(0, next - performance.now()), undefined, { signal: over }).catch(() => undefined);
    }
    review();
    return Math.round(longest.ownMs);
  } finally {
    clearInterval(telling);
  }
}

/**
 * A writer that reconnects after a failure, because the node's instance may have been replaced. A working connection is reused, since finding the
 * instance costs an EC2 call.
 */
export function retryingWriter(
  label: string,
  find: () => Promise<Pick<KeyValueClient, 'delete' | 'write'>>,
): WritingClient {
  let found: Promise<Pick<KeyValueClient, 'delete' | 'write'>> | undefined;
  const member = (): Promise<Pick<KeyValueClient, 'delete' | 'write'>> => (found ??= find());
  const forget = (error: unknown): never => {
    found = undefined;
    throw error;
  };
  return {
    label,
    writeKey: async (write, more) =>
      (await member().catch(forget)).write(write.key, write.value, more).catch(forget),
    deleteKey: async (gone, more) => (await member().catch(forget)).delete(gone, more).catch(forget),
  };
}
