import { CreateSnapshotCommand, DescribeSnapshotsCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { toTags } from '../ec2/tags.js';
import { poll, type PollOptions, type PollResult } from '../wait/poll.js';

/** The first snapshot of a large volume can take many hours. A trial waits this long for one that makes progress (ms). */
export const longestSnapshotMs: number = 24 * 3_600_000;

/** EC2 reports whole percents, and irregularly. A snapshot without progress for this long counts as stuck (ms). */
const stalledMs = 2 * 3_600_000;

/** The clients and the clock for taking a snapshot. */
export interface SnapshotParts extends Pick<PollOptions, 'now' | 'signal' | 'sleep'> {
  readonly ec2: EC2Client;
  readonly ec2Reads: EC2Client;
  readonly tags: Readonly<Record<string, string>>;
  /** Receives a line whenever the progress changes. */
  readonly say?: ((line: string) => void) | undefined;
}

/** Takes a crash-consistent snapshot of a volume and waits for it. Rejects at once if it fails. */
export async function takeTrialSnapshot(parts: SnapshotParts, volume: string): Promise<string> {
  const TagSpecifications = [{ ResourceType: 'snapshot' as const, Tags: toTags(parts.tags) }];
  const { SnapshotId = '' } = await parts.ec2.send(
    new CreateSnapshotCommand({ VolumeId: volume, TagSpecifications }),
  );
  let said = '';
  const tell = (line: string): void => {
    if (line !== said) parts.say?.(line);
    said = line;
  };
  const what = `the snapshot of ${volume}`;
  const polling = {
    ...parts,
    what,
    everyMs: 2_000,
    deadlineMs: stalledMs,
    wholeMs: longestSnapshotMs,
    tell,
  };
  const failure = await poll(() => pollSnapshot(parts.ec2Reads, SnapshotId, volume), polling);
  if (failure !== null) throw new Error(`Snapshot ${SnapshotId} of ${volume} failed: ${failure}.`);
  return SnapshotId;
}

/** Polls a snapshot once. The result is done with null when the snapshot is complete, or with EC2's reason when it has failed. */
async function pollSnapshot(
  ec2Reads: EC2Client,
  id: string,
  volume: string,
): Promise<PollResult<string | null>> {
  const which = { Filters: [{ Name: 'snapshot-id', Values: [id] }] };
  const [found] = (await ec2Reads.send(new DescribeSnapshotsCommand(which))).Snapshots ?? [];
  if (found?.State === 'completed') return { kind: 'done', value: null };
  if (found?.State === 'error') return { kind: 'done', value: found.StateMessage ?? 'EC2 gives no reason' };
  const progress = found?.Progress ?? '';
  return { kind: 'not-yet', because: `snapshot ${id} of ${volume}: ${progress === '' ? '0%' : progress}` };
}
