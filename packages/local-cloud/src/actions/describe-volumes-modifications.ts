import { filterParams, matcher, type FilterTable } from '../model/filter.js';
import { page, pageParams } from '../model/page.js';
import { timestamp } from '../model/clock.js';
import type { VolumeModification } from '../model/volume-modification.js';
import { items } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { ids, list } from '../protocol/params.js';
import { modificationXml } from '../views/volume-modification.js';
import { defineAction, type Action } from './action.js';
import { noVolume } from './find.js';
import { listVisible } from './list-visible.js';

const number = (value: number | undefined) => (value === undefined ? [] : String(value));

const filters: FilterTable<VolumeModification> = {
  'modification-state': (m) => m.state,
  'original-iops': (m) => number(m.original.iops),
  'original-size': (m) => number(m.original.sizeGiB),
  'original-volume-type': (m) => m.original.type,
  originalMultiAttachEnabled: () => 'false',
  'start-time': (m) => timestamp(m.begun[0] ?? 0),
  'target-iops': (m) => number(m.target.iops),
  'target-size': (m) => number(m.target.sizeGiB),
  'target-volume-type': (m) => m.target.type,
  targetMultiAttachEnabled: () => 'false',
  'volume-id': (m) => m.volumeId,
};

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeVolumesModifications.html */
export const describeVolumesModifications: Action = defineAction({
  name: 'DescribeVolumesModifications',
  params: { VolumeId: list(ids.volume), Filter: filterParams, ...pageParams },
  run({ store }, params) {
    const matches = matcher(filters, params.Filter);
    if (params.VolumeId !== undefined) listVisible(store.volumes, params.VolumeId, noVolume);
    const all = listVisible(store.modifications, params.VolumeId, noModification).filter(matches);
    const { members, nextToken } = page(all, params);
    return { volumeModificationSet: items(members.map(modificationXml)), nextToken };
  },
});

function noModification(volumeId: string): ApiError {
  return new ApiError(
    'InvalidVolumeModification.NotFound',
    `Modification for volume '${volumeId}' does not exist.`,
  );
}
