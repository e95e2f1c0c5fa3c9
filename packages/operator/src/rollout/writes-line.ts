import type { Writes } from '@moult/member-probe/internal';
import { secondsText } from '@moult/rolling-upgrade/internal';

/** The write availability that was last reported. */
export type ReportedWrites = 'nothing' | 'taken' | 'not-taken';

/** A gap between acknowledged writes is reported if it is longer than this (ms). One failing member causes a shorter delay. */
const reportedGapMs = 2_500;

/** From this round trip on (ms), the summary says that the gaps include it. */
const notableRoundTripMs = 50;

/** From this delay on (ms), the summary says how much of the longest gap this machine caused. */
const notableDelayMs = 500;

/** The durations (ms) that explain the current gap between acknowledged writes. */
interface Gap {
  /** The length of the gap, also if a write has just ended it. */
  readonly gapMs: number;
  /** The time that a write may spend on the network. */
  readonly travelMs?: number;
  /** This machine's own delay within the gap. */
  readonly ownMs?: number;
}

/** A line for when the cluster stops or resumes accepting writes. Pure. */
export function lineOnChange(
  said: ReportedWrites,
  writes: Writes,
  { gapMs, travelMs = 0, ownMs = 0 }: Gap,
): { readonly line: string | null; readonly said: ReportedWrites } {
  if (writes.kind === 'not-tried') return { line: null, said };
  // One write may time out at a member that is down, and the next must connect to another.
  const allowedMs = reportedGapMs + 2 * travelMs;
  if (writes.sinceMs > allowedMs) {
    if (writes.sinceMs - ownMs <= allowedMs) return { line: null, said };
    const line = `       no write was accepted for ${secondsText(writes.sinceMs)}`;
    return { line: said === 'not-taken' ? null : line, said: 'not-taken' };
  }
  if (writes.acknowledged === 0) return { line: null, said };
  if (said === 'taken') return { line: null, said };
  const again = `       writes are accepted again, after ${secondsText(gapMs)} at most`;
  return { line: said === 'not-taken' ? again : '       writes are accepted', said: 'taken' };
}

/** The final summary of the writes; null if none was tried, or if the run ended during the search for a member that accepts them. Pure. */
export function writesSummaryLine(writes: Writes, roundTripMs = 0): string | null {
  if (writes.kind === 'not-tried' || writes.acknowledged + writes.failed === 0) return null;
  const { acknowledged, failed, longestGapMs } = writes;
  if (acknowledged === 0 && longestGapMs === 0) return null;
  const distance =
    roundTripMs < notableRoundTripMs ? '' : ` (includes round trips of ${String(roundTripMs)} ms)`;
  return `writes during the run: ${String(acknowledged)} accepted, ${String(failed)} failed, longest gap ${secondsText(longestGapMs)}${distance}`;
}

/** The summary's note on this machine's delay within the longest gap; null if it is small. Pure. */
export function ownDelayLine(ownMs: number): string | null {
  return ownMs < notableDelayMs
    ? null
    : `for ${secondsText(ownMs)} of that gap, this machine was stalled or connecting: clients may have seen a shorter pause`;
}

/** The summary's note on the resolution of test writes that were sent by a slow command; null if no time was omitted. Pure. */
export function resolutionLine(resolutionMs: number): string | null {
  return resolutionMs === 0
    ? null
    : `the resolution is ${secondsText(resolutionMs)}, so a shorter pause can be missed: the gap omits the write command's usual duration and the rest between writes; around each stop there is no rest`;
}
