import type { KeptSnapshot } from '@moult/aws/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { pruneSnapshots } from '../../commands/sweep/run.js';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { journalOf } from '../../state/current-run.js';
import { keptLine } from './kept-snapshots.js';
import { prunableSnapshots } from '../../rollout/prunable-snapshots.js';

const day = 86_400_000;
const snapshot = (id: string, keepUntil: number | null, plan = 'p'): KeptSnapshot => ({
  id,
  environment: 'prod',
  node: `node-of-${id}`,
  plan,
  keepUntil,
});
const ids = (snapshots: readonly KeptSnapshot[]): string[] => snapshots.map(({ id }) => id);

test('one line lists the kept snapshots, their expiry and the command that removes them', () => {
  const kept = [snapshot('snap-2', 15 * day), snapshot('snap-1', 14 * day)];
  expect(keptLine(kept, 'npx @moult/infra-v2 sweep')).toBe(
    'volume snapshots from before the run are kept until 1970-01-15: node-of-snap-1 snap-1, node-of-snap-2 snap-2; after that npx @moult/infra-v2 sweep removes them',
  );
  expect(keptLine([], 'npx @moult/infra-v2 sweep')).toBeNull();
});

test('only snapshots with an expiry time in the past are removed', () => {
  const all = [snapshot('old', day), snapshot('young', 3 * day), snapshot('endless', null)];
  expect(ids(prunableSnapshots(all, 2 * day, new Set()))).toEqual(['old']);
});

// Safety rule: a halted run must not lose its rollback snapshots just because they expire while it waits.
test('snapshots of an unfinished run are kept, however old', () => {
  const all = [snapshot('needed', day, 'halted'), snapshot('old', day)];
  expect(ids(prunableSnapshots(all, 20 * day, new Set(['halted'])))).toEqual(['old']);
});

/** Prunes two expired snapshots of `staging`, one of which belongs to its unfinished run, and returns the write requests. */
async function pruneDuringRun({ dryRun }: { readonly dryRun: boolean }) {
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const expired = (SnapshotId: string, hash: string) => ({
    SnapshotId,
    Tags: clusterTags({ environment: 'staging', plan: hash, 'keep-until': '2020-01-01T00:00:00Z' }),
  });
  const Snapshots = [expired('snap-needed', plan.hash), expired('snap-old', 'earlier-plan')];
  const { session, store, writes } = recordedSession({ DescribeSnapshotsCommand: { Snapshots } });
  // The session is for `prod`: pruning has to read the journal of the snapshot's own environment.
  const place = { bucket: session.stateBucket, prefix: 'moult/staging/consul/' };
  const run = {
    run: 'run-a',
    intent: 'upgrade',
    release: 'infra-v2',
    by: 'ada',
    since: '2020-01-01T00:00:00Z',
  };
  store.objects.set(`${place.prefix}current.json`, JSON.stringify(run));
  const journal = journalOf({ s3: session.clients.s3, place }, run.run);
  await journal.append({ seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'plan-accepted', plan } });
  await pruneSnapshots(session, { dryRun });
  return writes;
}

test('pruning keeps the expired snapshots of an unfinished run', async () => {
  expect(await pruneDuringRun({ dryRun: false })).toEqual([
    { name: 'DeleteSnapshot', input: { SnapshotId: 'snap-old' } },
  ]);
});

test('a dry run of pruning deletes no snapshot', async () => {
  expect(await pruneDuringRun({ dryRun: true })).toEqual([]);
});
