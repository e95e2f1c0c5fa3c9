import {
  AttachVolumeCommand,
  CreateVolumeCommand,
  type CreateVolumeRequest,
  DescribeVolumeStatusCommand,
  DetachVolumeCommand,
  type EC2Client,
  EC2ServiceException,
} from '@aws-sdk/client-ec2';
import { z } from 'zod';
import { throttled } from '../calls/error-codes.js';
import { type ClusterSite, ownerFilters, ownerTags } from '../ec2/cluster.js';
import { freeDeviceName } from '../ec2/device-name.js';
import { describeInstance } from '../ec2/instance.js';
import { tagKeys, tagOf, toTags } from '../ec2/tags.js';
import { describeVolume, describeVolumes, type VolumeFacts } from '../ec2/volume.js';
import { removeResource } from '../environment/remove-resource.js';
import { DeadlinePassed, poll, type PollOptions } from '../wait/poll.js';

/** The polling interval and timeout (ms) for creating, attaching or detaching a volume, which normally takes seconds. */
const polling = { everyMs: 1_000, deadlineMs: 300_000 };

/** The highest rate (MiB/s) at which EBS loads a snapshot: https://docs.aws.amazon.com/ebs/latest/userguide/initalize-volume.html */
export const initializationMiBps = 300;

/** EC2 updates the progress about every five minutes, so a load has stalled after 15 without any. 16 TiB take 16 hours. */
const loadPolling = { everyMs: 3_000, deadlineMs: 900_000, wholeMs: 24 * 3_600_000 };

/** Temporary volumes from which nodes read a snapshot. They are found by their tag, so a killed command's volumes are reused or removed. */
export class SourceVolumes {
  readonly #ec2: EC2Client;
  readonly #site: Omit<ClusterSite, 'nodes'>;
  /** The created volume ids by instance, because EC2 may not list a new volume yet. */
  readonly #created = new Map<string, string>();

  constructor(ec2: EC2Client, site: Omit<ClusterSite, 'nodes'>) {
    this.#ec2 = ec2;
    this.#site = site;
  }

  /** Attaches a volume with the snapshot's content to an instance, and returns its ID. Without `rateMiBps`, it loads lazily. Idempotent. */
  async attach(snapshot: string, instance: string, rateMiBps?: number): Promise<string> {
    const ec2 = this.#ec2;
    const VolumeId = this.#created.get(instance) ?? (await this.#findOrCreate(snapshot, instance, rateMiBps));
    this.#created.set(instance, VolumeId);
    const state = async (): Promise<string> => (await describeVolume(ec2, VolumeId)).attachment.kind;
    return poll(
      async () => {
        if ((await state()) === 'free') {
          const Device = freeDeviceName((await describeInstance(ec2, instance)).deviceNames) ?? undefined;
          await ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId: instance, Device }));
        }
        const now = await state();
        return now === 'attached'
          ? { kind: 'done', value: VolumeId }
          : { kind: 'not-yet', because: `it is ${now}` };
      },
      { ...polling, what: `a volume of ${snapshot} on ${instance}` },
    );
  }

  /**
   * Waits while a volume loads its snapshot at a provisioned rate. Returns `unknown` if EC2 reports no such load, if the load stalls, or if
   * the caller may not read its progress, as with the policies of earlier versions.
   */
  async waitUntilLoaded(
    volume: string,
    options: Pick<PollOptions, 'signal' | 'tell'>,
  ): Promise<'loaded' | 'unknown'> {
    return poll<'loaded' | 'unknown'>(
      async () => {
        const { VolumeStatuses } = await this.#ec2.send(
          new DescribeVolumeStatusCommand({ VolumeIds: [volume] }),
        );
        const { Progress = 0, InitializationType } = VolumeStatuses?.[0]?.InitializationStatusDetails ?? {};
        if (Progress === 100) return { kind: 'done', value: 'loaded' };
        if (InitializationType !== 'provisioned-rate') return { kind: 'done', value: 'unknown' };
        return { kind: 'not-yet', because: `${String(Progress)} %` };
      },
      { ...loadPolling, ...options, what: `${volume} to load its snapshot` },
    ).catch((error: unknown) => {
      const isDenied = error instanceof Error && error.name === 'UnauthorizedOperation';
      if (isDenied || error instanceof DeadlinePassed) return 'unknown';
      throw error;
    });
  }

  /** Detaches and deletes all source volumes of the cluster. */
  async removeAll(): Promise<void> {
    const listed = (await this.#list()).map(({ id }) => id);
    await Promise.all([...new Set([...this.#created.values(), ...listed])].map((id) => this.#remove(id)));
    this.#created.clear();
  }

  async #remove(id: string): Promise<void> {
    const [volume] = await describeVolumes(this.#ec2, { Filters: [{ Name: 'volume-id', Values: [id] }] });
    // Force the detach, because a copy command left by a killed restore may still have the volume mounted. The volume holds only a
    // temporary copy.
    if (volume?.attachment.kind === 'attached' || volume?.attachment.kind === 'attaching')
      await this.#ec2.send(new DetachVolumeCommand({ VolumeId: id, Force: true }));
    await removeResource(this.#ec2, { kind: 'volume', id });
  }

  async #findOrCreate(snapshot: string, instance: string, rateMiBps: number | undefined): Promise<string> {
    const known = (await this.#list()).find(
      (one) =>
        one.snapshot === snapshot &&
        tagOf(one.tags, tagKeys.sourceFor) === instance &&
        // Reuse only an attached volume, because a detached one may be about to be deleted.
        one.attachment.kind === 'attached',
    );
    if (known !== undefined) return known.id;
    const tags = { ...ownerTags({ ...this.#site, nodes: [] }), [tagKeys.sourceFor]: instance };
    const input = {
      AvailabilityZone: (await describeInstance(this.#ec2, instance)).zone,
      SnapshotId: snapshot,
      VolumeType: 'gp3',
      Encrypted: true,
      TagSpecifications: [{ ResourceType: 'volume', Tags: toTags(tags) }],
    } satisfies CreateVolumeRequest;
    const { VolumeId } = await this.#ec2
      .send(new CreateVolumeCommand({ ...input, VolumeInitializationRate: rateMiBps }))
      .catch((error: unknown) => {
        // The sum of the rates in a region has a quota, and some zones have no such rate. A slow restore is better than none.
        if (rateMiBps === undefined || !isRefusal(error)) throw error;
        return this.#ec2.send(new CreateVolumeCommand(input));
      });
    return z.string().parse(VolumeId);
  }

  /**
   * Lists the temporary source volumes. Safety rule: it must match only volumes with the source tag, because every listed volume is
   * deleted.
   */
  #list(): Promise<readonly VolumeFacts[]> {
    const Filters = [...ownerFilters(this.#site), { Name: 'tag-key', Values: [tagKeys.sourceFor] }];
    return describeVolumes(this.#ec2, { Filters });
  }
}

/** Whether EC2 has rejected a request for its content, so that it had no effect. */
function isRefusal(error: unknown): boolean {
  return (
    error instanceof EC2ServiceException &&
    error.$metadata.httpStatusCode === 400 &&
    !throttled.has(error.name)
  );
}
