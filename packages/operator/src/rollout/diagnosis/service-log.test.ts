import type { Halt, Verdict } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { findSuspect, quoteLog, readServiceLogs } from './service-log.js';

const blame = (node: string, problem: string): Verdict => ({
  kind: 'no',
  on: 'member-health',
  says: `${node}: it fails`,
  evidence: { problem },
});
const exit: Verdict = { kind: 'no', on: 'service-runs', says: 'the service keeps failing', evidence: {} };
const haltWith = (...evidence: Verdict[]): Halt => ({
  subject: 'kv-1',
  step: 'prove',
  because: '',
  evidence,
  safe: [],
  next: [],
});

test.each([
  ['a peer that crashes', [blame('kv-1', 'no-quorum'), blame('kv-2', 'crashing')], 'kv-2', true],
  ['a new server that exits', [blame('kv-2', 'no-quorum'), exit], 'kv-1', true],
  ['a member that lags', [blame('kv-2', 'catching-up')], 'kv-2', false],
])('the log that explains a halt at %s is found', (_, evidence, node, hasExited) => {
  expect(findSuspect(haltWith(...evidence))).toMatchObject({ node, hasExited });
});

test('no log explains an answer that does not fit', () => {
  expect(findSuspect(haltWith(blame('kv-1', 'unfit-answer')))).toBeNull();
});

test('a quoted log has no secret, and is followed by the keys that start the server', async () => {
  const connection: ClusterConnection = {
    nodes: ['kv-1'],
    now: () => 0,
    forward: () => Promise.reject(new Error('unused')),
    secrets: () => Promise.resolve(new Map([['key', 'a-stored-value']])),
    run: async (_, { onOutput }) => {
      await onOutput?.(Buffer.from('kv[7]: cannot parse a-stored-value\n'));
      return { code: 0, stdout: '', stderr: '' };
    },
  };
  const suspect = { node: 'kv-1', cause: 'kv-1', hasExited: true };
  expect(quoteLog(await readServiceLogs(connection, 'kv'), suspect, 'kv.moult.yaml: create.start')).toEqual([
    'the log of kv-1:',
    '  kv[7]: cannot parse (redacted)',
    'the server is started by kv.moult.yaml: create.start',
  ]);
});

test.each([5, 40])(
  'a start of %i lines is quoted with its first one, although the next start has begun',
  (count) => {
    const usage = (process: string) =>
      Array.from({ length: count }, (_, at) => `${process}: line ${String(at)}`);
    const log = [...usage('kv[7]'), 'systemd[1]: Failed to start kv.service', ...usage('kv[8]').slice(0, 30)];
    const suspect = { node: 'kv-1', cause: 'kv-1', hasExited: true };
    const [, first, ...rest] = quoteLog(new Map([['kv-1', log.join('\n')]]), suspect, undefined);
    expect([first, rest.at(-1)]).toEqual(['  kv[7]: line 0', `  kv[7]: line ${String(count - 1)}`]);
  },
);
