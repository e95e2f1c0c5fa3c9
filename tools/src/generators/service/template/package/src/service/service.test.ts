import { driverConformance } from '@moult/rolling-upgrade/conformance';
import { expect, test } from 'vitest';
import { rules } from '../driver/rules.js';
import { MemoryCluster } from '../test-support/memory-cluster.js';
import { service } from './index.js';

// The timeout is long because each query to a frozen member takes its whole deadline of 2 s.
test.for(driverConformance.map(({ name, check }) => [name, check] as const))(
  'conformance: %s',
  { timeout: 30_000 },
  async ([, check]) => {
    expect(await check(new MemoryCluster(service, rules))).toEqual([]);
  },
);

test.each([
  ['1.0.0', '2.1.0', 'allowed'],
  ['1.0.0', '3.0.0', 'refused'],
  ['2.0.0', '1.0.0', 'refused'],
  ['1.0.0', 'latest', 'refused'],
])('an upgrade from %s to %s is %s', (from, to, kind) => {
  expect(rules.versionPath(from, to, []).kind).toBe(kind);
});

test('a rollback is refused once every member is upgraded', () => {
  expect(rules.wayBack({ from: '2.0.0', to: '1.0.0', spread: 'mixed' }).kind).toBe('allowed');
  expect(rules.wayBack({ from: '2.0.0', to: '1.0.0', spread: 'upgraded' }).kind).toBe('refused');
});
