import { expect, test } from 'vitest';
import { checkRecorded } from './recorded.js';
import { described } from './test-support/ledger.js';

const loaded = described({
  ask: {
    status: { get: '/status' },
    peers: { run: ['ledgerctl', 'peers'], match: '^(?<host>\\S+) votes', shared: true },
  },
  voters: ['peers[*].host'],
  safeToStop: { ask: { books: { get: '/books' } }, checks: [{ that: 'books.spare', otherwise: 'no spare' }] },
});

function record(host: number, more: object = {}): Record<string, unknown> {
  const status = {
    ok: true,
    version: '1.9.2',
    leader: 'one:7001',
    index: 4,
    id: host,
    cluster: 'c',
    cleanup: false,
  };
  return { status: { ...status, ...more }, books: { spare: host !== 2 }, 'marker.read': '{"value": "a b"}' };
}

const answers = {
  '10.0.0.1': { ...record(1), 'host.name': 'one' },
  '10.0.0.2': record(2),
  '10.0.0.3': { ...record(3), peers: 'one votes\n10.0.0.2 votes\n10.0.0.3 votes\n' },
};

test('recorded answers are parsed and judged like those of members', async () => {
  const { traces, ...verdict } = await checkRecorded(loaded, answers);
  expect(verdict).toEqual({ problems: [], hasUnsafeSetting: false });
  expect(traces.find(({ node }) => node === 'ip-10-0-0-2')?.state).toMatchObject({
    leader: 'ip-10-0-0-1',
    safeToStop: ['no spare'],
    marker: 'a b',
  });
});

test('a missing answer, an unhealthy member and an unsafe setting are reported', async () => {
  const changed = {
    ...answers,
    '10.0.0.2': record(2, { ok: false, cleanup: true }),
    '10.0.0.1': { 'host.name': 'one' },
  };
  expect(await checkRecorded(loaded, changed)).toMatchObject({
    problems: [
      expect.stringMatching(/ip-10-0-0-1 .*no such answer/),
      expect.stringMatching(/ip-10-0-0-2 is not healthy/),
    ],
    hasUnsafeSetting: true,
  });
});
