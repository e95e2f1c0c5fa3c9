import {
  AutoScalingClient,
  type AutoScalingGroup,
  DescribeAutoScalingGroupsCommand,
  DescribeInstanceRefreshesCommand,
  ResumeProcessesCommand,
  SuspendProcessesCommand,
} from '@aws-sdk/client-auto-scaling';
import { countSurplus } from '@moult/rolling-upgrade/internal';
import { withAllPages } from '../calls/all-pages.js';
import { type ClientOptions, clientSettings } from '../calls/clients.js';
import { ReadRetry } from '../calls/read-retry.js';

/**
 * The Auto Scaling processes that would terminate a node while it reboots, or add a member while one is down. `HealthCheck` is included
 * because an instance that was marked unhealthy stays so, and is replaced as soon as the other processes resume.
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/as-suspend-resume-processes.html
 */
const harmful = ['AZRebalance', 'HealthCheck', 'InstanceRefresh', 'Launch', 'ReplaceUnhealthy', 'Terminate'];

/**
 * The statuses of a finished instance refresh. Any other status counts as running.
 * https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_InstanceRefresh.html
 */
const refreshEnded = ['Cancelled', 'Failed', 'RollbackFailed', 'RollbackSuccessful', 'Successful'];

/** Processes of a group that Moult suspends, and later resumes. */
export interface SuspendedGroup {
  readonly name: string;
  readonly processes: readonly string[];
}

/** The current state of an Auto Scaling group. */
export interface ScalingGroupState {
  readonly name: string;
  readonly suspended: readonly string[];
  /** `lifecycle` is `InService`, `Standby`, `Terminating` and so on. */
  readonly instances: readonly {
    readonly id: string;
    readonly lifecycle: string;
    readonly healthy: boolean;
  }[];
  /** How many instances it has beyond its desired capacity, which it would terminate by its own choice. */
  readonly surplus: number;
  /** Whether the group also uses the health checks of a load balancer or of VPC Lattice. */
  readonly checksTargets: boolean;
  readonly graceSeconds: number;
}

/** Creates a client of Auto Scaling. Each change that Moult makes names an instance or an absolute value, so it is retried like a read. */
export function createGroupClient(options: ClientOptions): AutoScalingClient {
  return withAllPages(new AutoScalingClient({ ...clientSettings(options), retryStrategy: new ReadRetry() }));
}

/** Reads, suspends and resumes the Auto Scaling groups of an adopted cluster. */
export class GroupSuspension implements Disposable {
  readonly #client: AutoScalingClient;

  constructor(options: ClientOptions) {
    this.#client = createGroupClient(options);
  }

  /** The groups of these names that exist. */
  async describe(names: readonly string[]): Promise<readonly ScalingGroupState[]> {
    // Return early, because AWS would treat an empty list of names as every group in the account.
    if (names.length === 0) return [];
    const which = { AutoScalingGroupNames: [...names] };
    const { AutoScalingGroups = [] } = await this.#client.send(new DescribeAutoScalingGroupsCommand(which));
    return AutoScalingGroups.map(stateOf);
  }

  /**
   * Whether an instance refresh is running. Returns `unknown` if the call is denied, as it is by the IAM policy that earlier versions of
   * Moult generated.
   */
  async instanceRefresh(name: string): Promise<'none' | 'running' | 'unknown'> {
    try {
      // The newest refresh comes first, so one page is enough.
      const command = new DescribeInstanceRefreshesCommand({ AutoScalingGroupName: name });
      const { InstanceRefreshes = [] } = await this.#client.send(command);
      return InstanceRefreshes.every(({ Status = '' }) => refreshEnded.includes(Status)) ? 'none' : 'running';
    } catch (error) {
      if (error instanceof Error && error.name.startsWith('AccessDenied')) return 'unknown';
      throw error;
    }
  }

  async hold(groups: readonly SuspendedGroup[]): Promise<void> {
    for (const { name, processes } of groups) {
      const what = { AutoScalingGroupName: name, ScalingProcesses: [...processes] };
      await this.#client.send(new SuspendProcessesCommand(what));
    }
  }

  async letGo(groups: readonly SuspendedGroup[]): Promise<void> {
    for (const { name, processes } of groups) {
      const what = { AutoScalingGroupName: name, ScalingProcesses: [...processes] };
      await this.#client.send(new ResumeProcessesCommand(what));
    }
  }

  [Symbol.dispose](): void {
    this.#client.destroy();
  }
}

/** The `wanted` processes of each group that are not suspended yet. By default, those are the ones that could disrupt an upgrade. Pure. */
export function processesToSuspend(
  groups: readonly ScalingGroupState[],
  wanted: readonly string[] = harmful,
): readonly SuspendedGroup[] {
  return groups
    .map(({ name, suspended }) => ({ name, processes: wanted.filter((one) => !suspended.includes(one)) }))
    // Skip groups with nothing to suspend, because AWS would treat an empty list as every process.
    .filter(({ processes }) => processes.length > 0);
}

function stateOf(group: AutoScalingGroup): ScalingGroupState {
  const {
    SuspendedProcesses = [],
    Instances = [],
    HealthCheckType = '',
    DesiredCapacity: desired = Infinity,
  } = group;
  const instances = Instances.map(({ InstanceId = '', LifecycleState = '', HealthStatus = '' }) => ({
    id: InstanceId,
    lifecycle: LifecycleState,
    healthy: HealthStatus.toLowerCase() === 'healthy',
  }));
  // An instance with a weight counts as several units, of which the group may keep a few too many.
  const isWeighted = Instances.some(({ WeightedCapacity }) => WeightedCapacity !== undefined);
  return {
    name: group.AutoScalingGroupName ?? '',
    suspended: SuspendedProcesses.flatMap(({ ProcessName }) => ProcessName ?? []),
    instances,
    surplus: isWeighted ? 0 : Math.max(0, countSurplus({ instances, desired })),
    checksTargets: /ELB|VPC_LATTICE/.test(HealthCheckType),
    graceSeconds: group.HealthCheckGracePeriod ?? 0,
  };
}
