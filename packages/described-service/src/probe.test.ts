// @module-tag programs
import { expect, test } from 'vitest';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, ledger, LedgerCluster, nodes } from './test-support/ledger.js';

const { signal } = new AbortController();

test("test writes go only to the marker's recipients, change its value, and keep it readable for the run", async () => {
  await using cluster = new LedgerCluster();
  const connection = await cluster.connect();
  const loaded = described({
    marker: { ...ledger.marker, write: { ...ledger.marker.write, when: "status.id == '10.0.0.2'" } },
  });
  const service = describedService(loaded);
  const writes = service.markerWrites?.(connection, 'plan-1');
  expect([writes?.isCommand, await writes?.open(nodes[0], signal)]).toEqual([false, null]);

  const write = await writes?.open(nodes[1], signal);
  expect(await write?.(signal)).not.toEqual(await write?.(signal));
  const { members } = await service.driver({ connection, rules: rulesOf(loaded), snapshots: '' }).look(nodes);
  expect(members[0]?.answer).toMatchObject({ sentinel: 'readable', sentinelOf: 'plan-1' });
});

test('a command that fails is no acknowledged write', async () => {
  await using cluster = new LedgerCluster();
  const loaded = described({ marker: { ...ledger.marker, write: { run: ['false', '{marker}'] } } });
  const writes = describedService(loaded).markerWrites?.(await cluster.connect(), 'plan-1');
  expect(writes?.isCommand).toBe(true);
  await expect((await writes?.open(nodes[0], signal))?.(signal)).rejects.toThrow('exit code 1');
});

test('a description without a marker has no test writes', () => {
  expect(describedService(described({ marker: undefined, unproved: ['marker'] }))).not.toHaveProperty(
    'markerWrites',
  );
});
