import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberReport } from './observation.js';

/** The pause before the second query. The primary has sent its WAL by then, because `wal_writer_delay` is 200 ms. */
const requeryDelayMs = 500;

/** Differences below these thresholds are normal between two concurrent queries. */
const differs = { bytes: 1024 * 1024, silentMs: 1_000 };

/**
 * Queries a second time any standbys that appear to lag or be cut off. Members are not queried at the same instant, so one write by an idle
 * primary in between (a checkpoint, or a WAL switch that counts as 16 MiB) would make all standbys seem to lag. Their second response is
 * compared with the primary's first.
 */
export async function askAgain<Client>(
  asked: readonly Client[],
  by: {
    readonly reportOf: (one: Client) => MemberReport;
    readonly ask: (index: number) => Promise<Client>;
    readonly signal: AbortSignal | undefined;
  },
): Promise<readonly Client[]> {
  const reports = asked.map(by.reportOf);
  const furthest = Math.max(
    0,
    ...reports.map(({ answer }) => (answer.kind === 'answered' ? answer.database.position : 0)),
  );
  if (!reports.some((report) => isDoubtful(report, furthest))) return asked;
  await sleep(requeryDelayMs, undefined, by.signal === undefined ? {} : { signal: by.signal });
  return Promise.all(
    asked.map((one, index) => (isDoubtful(by.reportOf(one), furthest) ? by.ask(index) : one)),
  );
}

function isDoubtful({ answer }: MemberReport, furthest: number): boolean {
  if (answer.kind === 'silent' || !answer.database.recovering) return false;
  const { position, receiver } = answer.database;
  const isSilent = (receiver?.silentMs ?? 0) > differs.silentMs && (receiver?.received ?? 0) < furthest;
  return isSilent || furthest - position > differs.bytes;
}
