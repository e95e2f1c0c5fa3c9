import type { Entry } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { recordedSession } from '../testing/recorded-session.js';
import { runnerOf, recordsOf } from '../provisioned/session/cluster-session.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { createStackDeployment } from '../provisioned/rollout/stack-target.js';
import { description } from '../testing/test-session.js';
import { cacheEntry, observeCurrentRun, readEntries, journalOf, newRun } from '../state/current-run.js';
import { startRun } from './run-rollout.js';
import { admitStep } from '../testing/run-commands.js';

test('only the first of two runs that were planned from the same state begins', async () => {
  const { session } = recordedSession();
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const entry: Entry = { seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'plan-accepted', plan } };
  const planRun = async (second: number) => {
    const request = {
      intent: 'upgrade',
      release: 'infra-v2',
      after: await observeCurrentRun(recordsOf(session)),
    } as const;
    return newRun({ ...runnerOf(session), now: () => new Date(second * 1_000) }, recordsOf(session), request);
  };
  await (await planRun(0)).journal.append(entry);
  const [first, second] = [await planRun(1), await planRun(2)];

  expect(await first.journal.append(entry)).toBe('appended');
  await expect(second.journal.append(entry)).rejects.toMatchObject({ exitCode: 3 });
  expect(await second.journal.read(0)).toEqual([]);
  expect((await observeCurrentRun(recordsOf(session))).pointer.record?.run).toBe(first.run);
});

test('a rollout does not begin if another run began after it was planned', async () => {
  const { session, store, writes } = recordedSession();
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const planned = { plan: await scenario.mustPlan('upgrade', '2'), seen: await scenario.observe() };
  const onEvent = (): never => {
    throw new Error('the run has begun');
  };
  const cluster = await readProvisioned({ ...session, onEvent });
  const other = { run: 'run-a', intent: 'upgrade', release: 'infra-v2', by: 'grace', since: '2026-01-01' };
  store.objects.set('moult/prod/consul/current.json', JSON.stringify(other));
  const target = { deployment: createStackDeployment(admitStep(session), { description }) };
  const rollout = { target, planned, last: cluster.last } as Parameters<typeof startRun>[1];
  await expect(startRun(cluster.forCommand('upgrade'), rollout)).rejects.toMatchObject({ exitCode: 3 });
  expect(writes).toEqual([]);
});

test('a cached entry is not read again, and one after a gap is not cached', async () => {
  const records = { ...recordsOf(recordedSession().session), entries: new Map<string, readonly Entry[]>() };
  const createEntry = (seq: number): Entry => ({
    seq,
    id: String(seq),
    at: 0,
    by: 'operator',
    fact: { kind: 'runner-attached', epoch: 1 },
  });
  const stored = [createEntry(0), createEntry(1), createEntry(2)] as const;
  for (const entry of stored) await journalOf(records, 'run').append(entry);
  cacheEntry(records, 'run', stored[0]);
  cacheEntry(records, 'run', stored[2]);
  const read = await readEntries(records, 'run');
  expect(read).toEqual(stored);
  expect(read[0]).toBe(stored[0]);
});
