import { setTimeout as sleep } from 'node:timers/promises';
import { defaultSettings } from '@moult/rolling-upgrade/internal';
import type { Answered, MemberReport } from './judge-report.js';

/** How far a member has applied the replicated log. */
export interface LogPosition {
  /** In the unit of the engine's setting `maxLag`. */
  readonly index: number;
  /** The term in which the member reports that it is the leader. Null if it does not. */
  readonly leaderTerm: number | null;
  /** The lag that needs no further query. Default: half of `maxLag`. */
  readonly tolerance?: number;
}

interface RequeryOptions {
  readonly signal?: AbortSignal | undefined;
  /** Default: the engine's default. */
  readonly maxLag?: number | undefined;
}

/** The pauses before each further query (ms). The first outlasts PostgreSQL's `wal_writer_delay` of 200 ms. */
const pausesMs = [250, 750];

/** No pause begins later than this (ms), so that slow queries do not make the other members' answers stale. */
const budgetMs = 1_000;

/**
 * Queries the members that seem to lag again, but never the leader. Members are not read at the same instant, so on a busy cluster a
 * position that was read before the leader's is always behind it. Afterwards a member lags only if it has not reached, within about a
 * second, the position that the leader had before. `positionOf` returns null for a member that has not answered.
 */
export async function requeryLagging<Member>(
  queried: readonly Member[],
  positionOf: (member: Member) => LogPosition | null,
  query: (member: Member) => Promise<Member>,
  { signal, maxLag = defaultSettings.maxLag }: RequeryOptions = {},
): Promise<readonly Member[]> {
  const leader = findLeaderPosition(queried.flatMap((member) => positionOf(member) ?? []));
  if (leader === undefined) return queried;
  const seemsBehind = (member: Member): boolean => {
    const { index = Infinity, tolerance = maxLag / 2 } = positionOf(member) ?? {};
    return leader.index - index > tolerance;
  };
  const began = performance.now();
  let members = queried;
  for (const pauseMs of pausesMs) {
    if (!members.some(seemsBehind) || performance.now() - began > budgetMs) break;
    await sleep(pauseMs, undefined, { signal });
    members = await Promise.all(
      members.map(async (member) => (seemsBehind(member) ? query(member) : member)),
    );
  }
  return members;
}

/** Queries every client in parallel, and then those that seem to lag again. */
export async function queryInOrder<Client, Facts extends Answered>(
  clients: readonly Client[],
  query: (client: Client) => Promise<MemberReport<Facts>>,
  positionOf: (facts: Facts) => LogPosition | null,
  signal?: AbortSignal,
): Promise<readonly MemberReport<Facts>[]> {
  const queried = await requeryLagging(
    await Promise.all(clients.map(async (client) => ({ client, report: await query(client) }))),
    ({ report: { answer } }) => (answer.kind === 'silent' ? null : positionOf(answer)),
    async ({ client }) => ({ client, report: await query(client) }),
    { signal },
  );
  return queried.map(({ report }) => report);
}

/** A deposed leader may not know it yet, so the highest term counts. */
function findLeaderPosition(positions: readonly LogPosition[]): LogPosition | undefined {
  return positions
    .filter(({ leaderTerm }) => leaderTerm !== null)
    .toSorted((one, other) => (other.leaderTerm ?? 0) - (one.leaderTerm ?? 0))[0];
}
