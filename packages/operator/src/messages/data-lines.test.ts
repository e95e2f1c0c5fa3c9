import type { DataFinding, ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { formatData } from './data-lines.js';
import { formatHeadline } from './leadership.js';

const names = ['kv-1', 'kv-2'];

/** Healthy members of a service without a leader, whose data has one finding. */
function observe(finding: Pick<DataFinding, 'node' | 'severity'>): ObservedService {
  return {
    members: names.map((node) => ({
      node,
      at: 0,
      answer: { kind: 'answered', healthy: true, version: '1.0.0', voters: names, sentinel: 'unread' },
    })),
    guard: { kind: 'not-needed' },
    unsafe: [],
    groups: [],
    data: { summary: '3 books', findings: [{ name: 'lost', message: 'lost: a\nnext: b', ...finding }] },
  };
}

test.each([
  ['unavailable', 'some data is unavailable; 2 of 2 members are up'],
  ['unknown', 'the state of the data is unknown; 2 of 2 members are up'],
  ['warning', '2 of 2 members are healthy'],
] as const)('with a finding that is %s, the headline is "%s"', (severity, headline) => {
  expect(formatHeadline(observe({ severity }))).toBe(headline);
});

test("a finding names its node, and a user's text stays on its line", () => {
  expect(formatData(observe({ severity: 'unavailable', node: 'kv-2' }))).toEqual([
    'data: 3 books',
    expect.stringMatching(/^unavailable: kv-2: lost: a.+next: b$/),
  ]);
});
