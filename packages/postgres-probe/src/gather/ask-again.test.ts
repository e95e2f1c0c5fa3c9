import { expect, test } from 'vitest';
import { factsOf } from '../test-support/observations.js';
import { askAgain } from './ask-again.js';
import type { MemberReport } from './observation.js';

const megabyte = 1024 * 1024;

/** A member's report at a WAL position. `pg-1` is the primary. */
function report(name: string, { position = 100 * megabyte, silentMs = 0 } = {}): MemberReport {
  const { database, ...rest } = factsOf(name);
  const receiver = database.receiver === null ? null : { ...database.receiver, received: position, silentMs };
  return {
    label: name,
    at: 0,
    answer: { ...rest, kind: 'answered', database: { ...database, position, receiver } },
  };
}

async function askedAgain(reports: readonly MemberReport[]): Promise<readonly number[]> {
  const again: number[] = [];
  const ask = (index: number): Promise<MemberReport> => {
    again.push(index);
    return Promise.resolve(report(`pg-${String(index + 1)}`));
  };
  await askAgain(reports, { reportOf: (one) => one, ask, signal: undefined });
  return again;
}

test('standbys that were queried just before the primary wrote are queried again', async () => {
  const leader = report('pg-1');
  const idle = report('pg-2', { position: 100 * megabyte - 200, silentMs: 8_000 });
  const before = report('pg-3', { position: 84 * megabyte });
  expect(await askedAgain([leader, idle, before])).toEqual([1, 2]);
});

test('a standby that is caught up or receiving is not queried again', async () => {
  const idle = report('pg-2', { silentMs: 8_000 });
  const receiving = report('pg-3', { position: 100 * megabyte - 200 });
  expect(await askedAgain([report('pg-1'), idle, receiving])).toEqual([]);
  expect(await askedAgain([{ label: 'pg-1', at: 0, answer: { kind: 'silent', because: '' } }, idle])).toEqual(
    [],
  );
});
