import type { RunRecord } from '@moult/aws/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { observeCurrentRun, newRun } from '../../state/current-run.js';
import { recordsOf, runnerOf } from '../session/cluster-session.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { recordControl } from '../../rollout/control-run.js';
import { rollback } from './operate.js';

interface Filtered {
  readonly Filters: readonly { readonly Name: string; readonly Values: readonly string[] }[];
}

/** A paused upgrade of infra-v1 to a bad image. The account has the listed images, newest first, and no data volumes. */
async function pausedUpgrade(images: readonly string[], origin: Pick<RunRecord, 'from'>) {
  const searched: string[] = [];
  const Tags = [
    { Key: 'moult:status', Value: 'tested' },
    { Key: 'moult:sources', Value: 'consul=debian:1.8.7:x' },
  ];
  const DescribeImagesCommand = ({ Filters }: Filtered): object => {
    const valueOf = (name: string) => Filters.find(({ Name }) => Name === name)?.Values[0];
    const id = valueOf('image-id');
    searched.push(`${valueOf('tag:moult:version') ?? ''} ${id ?? 'newest'}`);
    const all = images.map((ImageId, at) => ({ ImageId, CreationDate: String(2026 - at), Tags }));
    return { Images: all.filter(({ ImageId }) => id === undefined || id === ImageId) };
  };
  const { store, writes, ...account } = recordedSession({ DescribeImagesCommand });
  const { release } = account.session;
  const previous = { ...release, name: 'infra-v0', image: { name: 'consul', version: 'v0' } };
  const session = { ...account.session, release: { ...release, previous } };
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const after = await observeCurrentRun(recordsOf(session));
  const { journal } = newRun(runnerOf(session), recordsOf(session), {
    intent: 'upgrade',
    release: release.name,
    after,
    ...origin,
  });
  await journal.append({ seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'plan-accepted', plan } });
  await recordControl(runnerOf(session), journal, { kind: 'pause', because: 'test' });
  return { session, store, writes, searched };
}

const [good, bad] = ['ami-0000000000000000a', 'ami-0000000000000000b'];
const from = { release: 'infra-v1', imageId: good };

test.each([
  ['the planner', [bad, good], { from }, 'volume-missing'],
  ['a missing previous image', [bad], { from }, 'image-not-found'],
  ['a missing image of the previous release', [], {}, 'image-not-found'],
])('a rollback that is refused by %s leaves the journal untouched', async (_, images, origin, reason) => {
  const { session, store, writes } = await pausedUpgrade(images, origin);
  const before = new Map(store.objects);
  await expect(rollback(session)).rejects.toMatchObject({
    exitCode: 4,
    reasons: expect.arrayContaining([reason]) as unknown,
  });
  expect(store.objects).toEqual(before);
  expect(writes).toEqual([]);
});

test.each([
  ['previous-image', `v1 ${good}`],
  ['previous-release', 'v0 newest'],
] as const)(
  'after a bad image of the same release, a rollback to the %s plans with %s',
  async (to, image) => {
    const { session, searched } = await pausedUpgrade([bad, good], { from });
    await expect(rollback(session, undefined, to)).rejects.toMatchObject({ exitCode: 4 });
    expect(searched.at(-1)).toBe(image);
  },
);

test('the first release can roll back to an earlier image of its own', async () => {
  const { session, searched } = await pausedUpgrade([bad, good], { from });
  const { previous: _, ...release } = session.release;
  await expect(rollback({ ...session, release })).rejects.toMatchObject({ exitCode: 4 });
  expect(searched.at(-1)).toBe(`v1 ${good}`);
});
