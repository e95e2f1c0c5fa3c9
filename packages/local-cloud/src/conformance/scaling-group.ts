import {
  type Activity,
  type AutoScalingGroup,
  CreateAutoScalingGroupCommand,
  type CreateAutoScalingGroupCommandInput,
  DescribeAutoScalingGroupsCommand,
  DescribeScalingActivitiesCommand,
  EnterStandbyCommand,
  type Instance,
  type LifecycleState,
  ResumeProcessesCommand,
  SuspendProcessesCommand,
  TerminateInstanceInAutoScalingGroupCommand,
  UpdateAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import { CreateLaunchTemplateCommand } from '@aws-sdk/client-ec2';
import type { Place } from './place.js';
import { nameAfterRun, removeGroup } from './remove-groups.js';
import type { Target } from './target.js';
import { eventually } from './wait.js';

/** A page of the Auto Scaling user guide. */
export function scalingGuide(page: string): string {
  return `https://docs.aws.amazon.com/autoscaling/ec2/userguide/${page}.html`;
}

/** Creates a launch template for small instances in the fixture's security group, and returns its id. */
export async function createTemplate({ ec2, imageId }: Target, { groupId }: Place): Promise<string> {
  const { LaunchTemplate } = await ec2.send(
    new CreateLaunchTemplateCommand({
      LaunchTemplateName: `conformance-${groupId}`,
      LaunchTemplateData: { ImageId: imageId, InstanceType: 't3.small', SecurityGroupIds: [groupId] },
    }),
  );
  return LaunchTemplate?.LaunchTemplateId ?? '';
}

type Settings = Partial<CreateAutoScalingGroupCommandInput>;

/** The Auto Scaling group of one conformance test. Disposing of it deletes the group and its instances. */
export interface TestGroup extends AsyncDisposable {
  readonly named: { readonly AutoScalingGroupName: string };
  describe(): Promise<AutoScalingGroup | undefined>;
  /** The scaling activities, newest first. */
  activities(): Promise<readonly Activity[]>;
  /** Waits until the group lists exactly these states, in any order, and returns its instances in the order of the states. */
  waitFor(...states: readonly LifecycleState[]): Promise<readonly Instance[]>;
  update(settings: Settings): Promise<unknown>;
  suspend(...processes: string[]): Promise<unknown>;
  resume(...processes: string[]): Promise<unknown>;
  /** Moves an instance to standby without a decrement. */
  enterStandby(instance: Instance | undefined): Promise<unknown>;
  terminate(instance: Instance | undefined, decrement?: boolean): Promise<unknown>;
}

/** Creates a group of exactly one instance, unless the settings give other sizes. */
export async function createGroup(target: Target, label: string, settings: Settings): Promise<TestGroup> {
  const { scaling } = target;
  const name = nameAfterRun(label);
  const named = { AutoScalingGroupName: name };
  await scaling.send(new CreateAutoScalingGroupCommand({ MinSize: 1, MaxSize: 1, ...settings, ...named }));
  const describe = async () => {
    const answer = await scaling.send(
      new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
    );
    return answer.AutoScalingGroups?.[0];
  };
  return {
    named,
    describe,
    activities: async () =>
      (await scaling.send(new DescribeScalingActivitiesCommand(named))).Activities ?? [],
    waitFor: (...states) =>
      eventually(`${name} with [${states.join(', ')}]`, async () =>
        matchStates((await describe())?.Instances ?? [], states),
      ),
    update: (changes) => scaling.send(new UpdateAutoScalingGroupCommand({ ...changes, ...named })),
    suspend: (...ScalingProcesses) =>
      scaling.send(new SuspendProcessesCommand({ ...named, ScalingProcesses })),
    resume: (...ScalingProcesses) => scaling.send(new ResumeProcessesCommand({ ...named, ScalingProcesses })),
    enterStandby: (instance) =>
      scaling.send(
        new EnterStandbyCommand({
          ...named,
          InstanceIds: [instance?.InstanceId ?? ''],
          ShouldDecrementDesiredCapacity: false,
        }),
      ),
    terminate: (instance, decrement = false) =>
      scaling.send(
        new TerminateInstanceInAutoScalingGroupCommand({
          InstanceId: instance?.InstanceId,
          ShouldDecrementDesiredCapacity: decrement,
        }),
      ),
    [Symbol.asyncDispose]: () => removeGroup(scaling, name),
  };
}

function matchStates(
  instances: readonly Instance[],
  states: readonly LifecycleState[],
): readonly Instance[] | undefined {
  const rank = ({ LifecycleState: state }: Instance) => states.findIndex((one) => one === state);
  const sorted = instances.toSorted((a, b) => rank(a) - rank(b));
  return sorted.map(({ LifecycleState: state }) => state).join() === states.join() ? sorted : undefined;
}
