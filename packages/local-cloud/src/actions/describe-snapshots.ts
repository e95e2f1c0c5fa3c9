import { filterParams, matcher, type FilterTable } from '../model/filter.js';
import { page, pageParams } from '../model/page.js';
import { timestamp } from '../model/clock.js';
import type { Snapshot } from '../model/volume.js';
import { items } from '../protocol/answer.js';
import { ids, list, text } from '../protocol/params.js';
import { snapshotXml } from '../views/volume.js';
import { defineAction, type Action } from './action.js';
import { noSnapshot } from './find.js';
import { listVisible } from './list-visible.js';

function filters(accountId: string): FilterTable<Snapshot> {
  return {
    description: (s) => s.description,
    encrypted: (s) => String(s.encrypted),
    'owner-id': () => accountId,
    'owner-alias': () => [],
    progress: (s) => (s.state === 'completed' ? '100%' : '0%'),
    'snapshot-id': (s) => s.id,
    'start-time': (s) => timestamp(s.startTime),
    status: (s) => s.state,
    'storage-tier': () => 'standard',
    'volume-id': (s) => s.volumeId,
    'volume-size': (s) => String(s.sizeGiB),
  };
}

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeSnapshots.html */
export const describeSnapshots: Action = defineAction({
  name: 'DescribeSnapshots',
  params: {
    SnapshotId: list(ids.snapshot),
    Owner: list(text()),
    RestorableBy: list(text()),
    Filter: filterParams,
    ...pageParams,
  },
  run({ store, accountId, clock, latency }, params) {
    const tagsOf = (snapshot: Snapshot) => store.tags.findVisible(snapshot.id) ?? {};
    const matches = matcher(filters(accountId), params.Filter, tagsOf);
    // Snapshots of other accounts are never listed, so only this account can match Owner or RestorableBy.
    const mine = [params.Owner, params.RestorableBy].every(
      (who) => who?.some((one) => one === 'self' || one === accountId) ?? true,
    );
    const all = listVisible(store.snapshots, params.SnapshotId, noSnapshot).filter((s) => mine && matches(s));
    const { members, nextToken } = page(all, params);
    const percentOf = ({ startTime }: Snapshot): number =>
      Math.min(99, Math.floor((100 * (clock.now() - startTime)) / Math.max(1, latency.snapshot[1])));
    return {
      snapshotSet: items(members.map((one) => snapshotXml(one, accountId, tagsOf(one), percentOf(one)))),
      nextToken,
    };
  },
});
