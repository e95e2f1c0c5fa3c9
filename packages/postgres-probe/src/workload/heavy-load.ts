import { requireResult } from '@moult/member-probe/internal/workload';
import type { HeavyLoad } from '@moult/service';
import { openOperatorPools } from './operator-pools.js';

const schema = 'rehearsal_load';

/** Transactions take turns on this many tables, and empty theirs first. That bounds the data without waiting for a vacuum. */
const tableCount = 4;

/** A transaction inserts 20 times 2,000 rows of 1,000 bytes. Rows of this size are stored inline and uncompressed. */
const [statementCount, rowCount, rowBytes] = [20, 2_000, 1_000];

/** The deadline of a transaction (ms), which takes two seconds on an idle host. */
const deadlineMs = 15_000;

const tableOf = (batch: number): string => `${schema}.rows_${String(batch % tableCount)}`;

/** The server generates the rows. It spreads them over 1.8 s, which leaves time for the commit before the next transaction is due. */
function buildTransaction(batch: number): string {
  return `do $$ declare started timestamptz := clock_timestamp(); begin
    -- A transaction that its client has given up may still hold the table.
    set local lock_timeout = '1s';
    truncate ${tableOf(batch)};
    for part in 1..${String(statementCount)} loop
      perform pg_sleep_until(started + (part - 1) * interval '90 ms');
      insert into ${tableOf(batch)} select repeat('x', ${String(rowBytes)}) from generate_series(1, ${String(rowCount)});
    end loop;
  end $$`;
}

/** 20 MB/s of inserts, in transactions of 40 MB. */
export const heavyLoad: HeavyLoad = {
  unit: 'bytes',
  perSecond: 20_000_000,
  batchSize: statementCount * rowCount * rowBytes,
  concurrency: 2,
  deadlineMs,
  // The primary retains a quarter of its volume for an absent standby, which is three minutes of this load.
  volumeGiB: 16,
  open: async (connection) => {
    const pools = openOperatorPools(connection, deadlineMs);
    const run = (statement: string, signal: AbortSignal): Promise<unknown> =>
      requireResult(pools.atLeader([statement], signal));
    const tables = Array.from(
      { length: tableCount },
      (_, at) => `create table if not exists ${tableOf(at)} (filler text) with (autovacuum_enabled = off)`,
    );
    for (const statement of [`create schema if not exists ${schema}`, ...tables])
      await run(statement, AbortSignal.timeout(deadlineMs));
    return [(batch, signal) => run(buildTransaction(batch), signal)];
  },
};
