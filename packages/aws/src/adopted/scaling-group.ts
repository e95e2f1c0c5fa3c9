import {
  type AutoScalingClient,
  type AutoScalingGroup,
  CompleteLifecycleActionCommand,
  DescribeAutoScalingGroupsCommand,
  DescribeLifecycleHooksCommand,
  DescribeScalingActivitiesCommand,
  EnterStandbyCommand,
  ExitStandbyCommand,
  ResumeProcessesCommand,
  TerminateInstanceInAutoScalingGroupCommand,
  UpdateAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import {
  type Call,
  countSurplus,
  type EffectOf,
  type GroupEffect,
  type ObservedScalingGroup,
  type Outcome,
} from '@moult/rolling-upgrade/internal';
import type { ClientOptions } from '../calls/clients.js';
import { errorLine, failureOf } from '../calls/failure-of.js';
import { fenced } from '../calls/fence.js';
import { describeByIds } from '../ec2/by-ids.js';
import { describeInstances } from '../ec2/instance.js';
import {
  type LaunchSettings,
  listUnsupportedSettings,
  nameInstanceSource,
  nameLaunchSource,
  readLaunchSettings,
} from './launch-source.js';
import { createGroupClient, GroupSuspension } from './suspended-groups.js';

/** The errors with which Auto Scaling rejects a call in the group's current state. The next observation shows whether it is still needed. */
const stateErrors: readonly string[] = [
  'ResourceContention',
  'ResourceInUse',
  'ScalingActivityInProgress',
  'ValidationError',
];

/** A group as AWS shows it. The members on its instances are not identified. */
export interface GroupSurvey {
  readonly group: ObservedScalingGroup;
  readonly launch: LaunchSettings;
  /** `unknown` if the call is denied. */
  readonly refresh: 'none' | 'running' | 'unknown';
}

/** The parts of a {@link ScalingGroupClient}. */
export interface ScalingGroupParts {
  readonly name: string;
  readonly client: ClientOptions;
  readonly ec2Reads: EC2Client;
  readonly now: () => number;
}

/** Observes one Auto Scaling group, and makes the calls with which it replaces a named instance. */
export class ScalingGroupClient implements Disposable {
  readonly #parts: ScalingGroupParts;
  readonly #scaling: AutoScalingClient;
  readonly #suspension: GroupSuspension;

  constructor(parts: ScalingGroupParts) {
    this.#parts = parts;
    this.#scaling = createGroupClient(parts.client);
    this.#suspension = new GroupSuspension(parts.client);
  }

  /** Rejects if any part cannot be read, because a partial observation could hide an instance. */
  async survey(): Promise<GroupSurvey> {
    const { name, ec2Reads } = this.#parts;
    const [found, refresh] = await Promise.all([this.#describe(), this.#suspension.instanceRefresh(name)]);
    const [launch, instances] = await Promise.all([
      readLaunchSettings({ scaling: this.#scaling, ec2: ec2Reads }, found),
      this.#describeInstances(found),
    ]);
    const group = {
      name,
      min: found.MinSize ?? 0,
      desired: found.DesiredCapacity ?? 0,
      zones: found.AvailabilityZones ?? [],
      source: nameLaunchSource(launch.source),
      image: launch.image,
      suspended: (found.SuspendedProcesses ?? []).flatMap(({ ProcessName }) => ProcessName ?? []),
      instances,
      blockers: listUnsupportedSettings(found, launch),
    };
    const launchFailure = countSurplus(group) < 0 ? await this.#readLaunchFailure() : undefined;
    return { group: { ...group, ...(launchFailure !== undefined && { launchFailure }) }, launch, refresh };
  }

  /** Makes one change. For `resume-process`, the caller suspends the other processes first. */
  async change(effect: Exclude<GroupEffect, { kind: 'remove-peer' }>, call: Call): Promise<Outcome> {
    try {
      await this.#send(effect, call);
      return done();
    } catch (error) {
      const isStateError = error instanceof Error && stateErrors.includes(error.name.replace(/Fault$/, ''));
      return isStateError ? { kind: 'again', because: errorLine(error) } : failureOf(error);
    }
  }

  [Symbol.dispose](): void {
    this.#scaling.destroy();
    this.#suspension[Symbol.dispose]();
  }

  /** Safety rule: no call decrements the capacity, and each one names its instance, so the group never chooses one. */
  #send(effect: Exclude<GroupEffect, { kind: 'remove-peer' }>, call: Call): Promise<unknown> {
    const scaling = this.#scaling;
    const group = { AutoScalingGroupName: this.#parts.name };
    const fence = <Command extends object>(command: Command): Command =>
      fenced(command, call, this.#parts.now);
    const keep = { ShouldDecrementDesiredCapacity: false };
    switch (effect.kind) {
      case 'enter-standby':
        return scaling.send(
          fence(new EnterStandbyCommand({ ...group, ...keep, InstanceIds: [effect.instance] })),
        );
      case 'exit-standby':
        return scaling.send(fence(new ExitStandbyCommand({ ...group, InstanceIds: [effect.instance] })));
      case 'terminate-in-group':
        return scaling.send(
          fence(new TerminateInstanceInAutoScalingGroupCommand({ ...keep, InstanceId: effect.instance })),
        );
      case 'resume-process':
        return scaling.send(
          fence(new ResumeProcessesCommand({ ...group, ScalingProcesses: [effect.process] })),
        );
      case 'resize-group':
        return scaling.send(
          fence(
            new UpdateAutoScalingGroupCommand({
              ...group,
              MinSize: effect.min,
              DesiredCapacity: effect.desired,
            }),
          ),
        );
      case 'complete-hooks':
        return this.#completeLaunchHooks(effect, call);
    }
  }

  /** AWS rejects the completion of a hook that is no longer waiting, so one accepted completion is a success. */
  async #completeLaunchHooks(
    { instance: InstanceId, result }: EffectOf<'complete-hooks'>,
    call: Call,
  ): Promise<void> {
    const group = { AutoScalingGroupName: this.#parts.name };
    const { LifecycleHooks = [] } = await this.#scaling.send(new DescribeLifecycleHooksCommand(group));
    const completions = LifecycleHooks.filter(
      ({ LifecycleTransition }) => LifecycleTransition === 'autoscaling:EC2_INSTANCE_LAUNCHING',
    ).map(({ LifecycleHookName }) => {
      const action = { ...group, InstanceId, LifecycleHookName, LifecycleActionResult: result };
      return this.#scaling.send(fenced(new CompleteLifecycleActionCommand(action), call, this.#parts.now));
    });
    const results = await Promise.allSettled(completions);
    if (results.every(({ status }) => status === 'rejected')) await completions[0];
  }

  async #describe(): Promise<AutoScalingGroup> {
    const { name } = this.#parts;
    const which = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] });
    const { AutoScalingGroups: [found] = [] } = await this.#scaling.send(which);
    if (found === undefined) throw new Error(`The Auto Scaling group ${name} does not exist.`);
    return found;
  }

  async #describeInstances({ Instances = [] }: AutoScalingGroup): Promise<ObservedScalingGroup['instances']> {
    const ids = Instances.flatMap(({ InstanceId }) => InstanceId ?? []);
    const machines = await describeByIds('instance-id', ids, (Filters) =>
      describeInstances(this.#parts.ec2Reads, { Filters }),
    );
    return Instances.map((instance) => {
      const { InstanceId: id = '', AvailabilityZone: zone = '', LifecycleState: lifecycle = '' } = instance;
      const { image, privateAddress: address } = machines.find((one) => one.id === id) ?? {};
      const machine = image !== undefined && address !== undefined && { machine: { image, address } };
      const member = { because: 'it has not been inspected yet' };
      return {
        id,
        zone,
        lifecycle,
        source: nameInstanceSource(instance),
        member,
        ...machine,
        ...(instance.HealthStatus?.toLowerCase() === 'unhealthy' && { isUnhealthy: true }),
      };
    });
  }

  /** The cause only improves a message, so a failed read is ignored. The newest activity comes first. */
  async #readLaunchFailure(): Promise<string | undefined> {
    const newest = new DescribeScalingActivitiesCommand({
      AutoScalingGroupName: this.#parts.name,
      MaxRecords: 1,
    });
    const { Activities: [last] = [] } = await this.#scaling.send(newest).catch(() => ({ Activities: [] }));
    return last?.StatusCode === 'Failed' || last?.StatusCode === 'Cancelled' ? last.StatusMessage : undefined;
  }
}
