import { filterParams, matcher, type FilterTable } from '../model/filter.js';
import { page, pageParams } from '../model/page.js';
import type { Volume } from '../model/volume.js';
import { items, type XmlNode } from '../protocol/answer.js';
import { flag, ids, list } from '../protocol/params.js';
import { defineAction, type Action } from './action.js';
import { noVolume } from './find.js';
import { listVisible } from './list-visible.js';

const filters: FilterTable<Volume> = {
  'availability-zone': (v) => v.zone,
  'volume-status.status': () => 'ok',
};

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeVolumeStatus.html */
export const describeVolumeStatus: Action = defineAction({
  name: 'DescribeVolumeStatus',
  params: { VolumeId: list(ids.volume), Filter: filterParams, IncludeManagedResources: flag, ...pageParams },
  run({ store, clock }, params) {
    const matches = matcher(filters, params.Filter);
    const all = listVisible(store.volumes, params.VolumeId, noVolume).filter(matches);
    const { members, nextToken } = page(all, params);
    return { volumeStatusSet: items(members.map((one) => statusXml(one, clock.now()))), nextToken };
  },
});

function statusXml(volume: Volume, now: number): XmlNode {
  const hasInitialization = volume.snapshotId !== '' && volume.state !== 'creating';
  const status = volume.initializing === undefined ? 'completed' : 'initializing';
  const details = [
    { name: 'io-enabled', status: 'passed' },
    ...(hasInitialization ? [{ name: 'initialization-state', status }] : []),
  ];
  return {
    volumeId: volume.id,
    availabilityZone: volume.zone,
    volumeStatus: { status: 'ok', details: items(details) },
    actionsSet: items([]),
    eventsSet: items([]),
    initializationStatusDetails: hasInitialization ? initializationXml(volume, now) : undefined,
  };
}

function initializationXml({ initializing, initializationRate }: Volume, now: number): XmlNode {
  const { from, to } = initializing ?? { from: now, to: now };
  const percent = Math.min(99, Math.floor((100 * (now - from)) / Math.max(1, to - from)));
  const progress = initializing === undefined ? 100 : percent;
  if (initializationRate === undefined) return { initializationType: 'default', progress };
  const estimatedTimeToCompleteInSeconds = Math.max(0, Math.ceil((to - now) / 1000));
  return { initializationType: 'provisioned-rate', progress, estimatedTimeToCompleteInSeconds };
}
