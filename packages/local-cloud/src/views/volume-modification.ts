import { timestamp } from '../model/clock.js';
import type { VolumeModification } from '../model/volume-modification.js';
import type { XmlNode } from '../protocol/answer.js';

/** A fixed progress percentage for each state, since no real optimization takes place. */
const progress: Readonly<Record<VolumeModification['state'], number>> = {
  modifying: 0,
  optimizing: 50,
  completed: 100,
  failed: 0,
};

/** `VolumeModification`: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_VolumeModification.html */
export function modificationXml(modification: VolumeModification): XmlNode {
  const { volumeId, state, why, original, target, begun, endTime } = modification;
  return {
    volumeId,
    modificationState: state,
    statusMessage: why,
    targetSize: target.sizeGiB,
    targetIops: target.iops,
    targetVolumeType: target.type,
    targetThroughput: target.throughput,
    targetMultiAttachEnabled: false,
    originalSize: original.sizeGiB,
    originalIops: original.iops,
    originalVolumeType: original.type,
    originalThroughput: original.throughput,
    originalMultiAttachEnabled: false,
    progress: progress[state],
    startTime: timestamp(begun[0] ?? 0),
    endTime: endTime === undefined ? undefined : timestamp(endTime),
  };
}
