import {
  CreateImageCommand,
  CreateReplaceRootVolumeTaskCommand,
  CreateSnapshotCommand,
  DeleteVolumeCommand,
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeInstanceStatusCommand,
  DescribeReplaceRootVolumeTasksCommand,
  TerminateInstancesCommand,
  type CreateReplaceRootVolumeTaskCommandInput,
  type Instance,
  type ReplaceRootVolumeTask,
} from '@aws-sdk/client-ec2';
import { disksOf } from './disks.js';
import type { Place } from './place.js';
import type { Target } from './target.js';
import { eventually } from './wait.js';

/** Root volume helpers for conformance tests. */
export interface Roots {
  /** Starts a root volume replacement and returns the new task. */
  readonly replace: (
    input: CreateReplaceRootVolumeTaskCommandInput,
  ) => Promise<ReplaceRootVolumeTask | undefined>;
  /** Waits until a replacement has succeeded or failed. */
  readonly ended: (task: ReplaceRootVolumeTask | undefined) => Promise<ReplaceRootVolumeTask>;
  readonly described: (instanceId: string) => Promise<Instance | undefined>;
  /** Waits until Describe shows the instance with a root volume other than this one, and returns the instance. */
  readonly withAnotherRoot: (instanceId: string, volumeId: string) => Promise<Instance>;
  readonly imageOf: (instanceId: string, name: string) => Promise<string>;
  readonly snapshotOf: (volumeId: string) => Promise<string>;
  readonly statusIs: (instanceId: string, wanted: string) => Promise<unknown>;
  /** Terminates an instance and deletes its root volume, which survives termination because it was attached by id. */
  readonly removeWithRoot: (instanceId: string) => Promise<void>;
}

/** Returns the id of an instance's current root volume, or '' if the description has none. */
export function rootOf(instance: Instance | undefined): string {
  const mappings = instance?.BlockDeviceMappings ?? [];
  return mappings.find(({ DeviceName }) => DeviceName === instance?.RootDeviceName)?.Ebs?.VolumeId ?? '';
}

/** Creates the root volume helpers for a fixture that is resolved lazily. */
export function rootsOf(fixture: () => { readonly target: Target; readonly place: Place }): Roots {
  const ec2 = () => fixture().target.ec2;
  const disks = disksOf(fixture);
  const described: Roots['described'] = async (id) => {
    const answer = await ec2().send(new DescribeInstancesCommand({ InstanceIds: [id] }));
    return answer.Reservations?.[0]?.Instances?.[0];
  };
  return {
    replace: async (input) =>
      (await ec2().send(new CreateReplaceRootVolumeTaskCommand(input))).ReplaceRootVolumeTask,
    ended: (task) =>
      eventually('the replacement is over', async () => {
        const asked = { ReplaceRootVolumeTaskIds: [task?.ReplaceRootVolumeTaskId ?? ''] };
        const answer = await ec2().send(new DescribeReplaceRootVolumeTasksCommand(asked));
        const [now] = answer.ReplaceRootVolumeTasks ?? [];
        return ['succeeded', 'failed', 'failed-detached'].includes(now?.TaskState ?? '') ? now : undefined;
      }),
    described,
    withAnotherRoot: (id, volumeId) =>
      eventually('another root is shown', async () => {
        const now = await described(id);
        // Keep waiting if no root volume is shown (''), which a stale read may do during the replacement.
        return ['', volumeId].includes(rootOf(now)) ? undefined : now;
      }),
    async imageOf(InstanceId, Name) {
      const { ImageId = '' } = await ec2().send(new CreateImageCommand({ InstanceId, Name }));
      await eventually(`${ImageId} available`, async () => {
        const { Images } = await ec2().send(new DescribeImagesCommand({ ImageIds: [ImageId] }));
        return Images?.[0]?.State === 'available' ? true : undefined;
      });
      return ImageId;
    },
    async snapshotOf(VolumeId) {
      const { SnapshotId = '' } = await ec2().send(new CreateSnapshotCommand({ VolumeId }));
      await disks.completed(SnapshotId);
      return SnapshotId;
    },
    async removeWithRoot(id) {
      const VolumeId = rootOf(await described(id));
      await ec2().send(new TerminateInstancesCommand({ InstanceIds: [id] }));
      await disks.available(VolumeId);
      await ec2().send(new DeleteVolumeCommand({ VolumeId }));
    },
    statusIs: (id, wanted) =>
      eventually(`the status of ${id} is ${wanted}`, async () => {
        const answer = await ec2().send(new DescribeInstanceStatusCommand({ InstanceIds: [id] }));
        return answer.InstanceStatuses?.[0]?.InstanceStatus?.Status === wanted ? true : undefined;
      }),
  };
}
