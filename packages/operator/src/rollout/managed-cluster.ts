import type { RunRecord } from '@moult/aws/internal';
import type { StatusFinding } from '../messages/status-finding.js';
import type { Ports } from '@moult/rolling-upgrade';
import type {
  Clock,
  Halt,
  Intent,
  Observation,
  Plan,
  PlannedCheck,
  PlanRequest,
  Refusal,
  RunEnd,
  RunEvent,
  Selection,
} from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, Finalization, KeyValueClient, MarkerWrites } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import type { CheckSetup } from './checks/runner-checks.js';
import type { RoleNames } from '../messages/role-names.js';
import type { ReportSource } from './report/write-report.js';
import type { RunRecords, ObservedRun } from '../state/current-run.js';
import type { OperationCommand } from '../state/operation.js';
import type { OperationScope } from '../state/with-operation.js';
import type { CommandContext } from './next-action.js';
import type { Situation } from './situation.js';
import type { RejectedLogin } from './login-status.js';
import type { OverrideReport } from './overrides.js';
import type { CommandProcess } from '../messages/command-process.js';
import type { VerifiableCluster } from './verify-writes/write-verification.js';

/**
 * The interface that the commands use for provisioned and adopted clusters. It is read at the start of one command, and targets that
 * command's image.
 */
export interface ManagedCluster {
  readonly runner: Runner;
  readonly records: RunRecords;
  /** The current or last run. */
  readonly last: ObservedRun;
  readonly situation: Situation;
  readonly context: CommandContext;

  /** Returns this cluster for one command, which is admitted again whenever it takes the lease. */
  forCommand(command: OperationCommand): AdmittedCluster;
  /** For `status`: prints the members. Returns the fields to add to the JSON result. */
  describe(): Promise<Described>;
  /**
   * Returns the service's finalizer without opening a connection. Null if the service's upgrades need no finalization, or there is no
   * cluster.
   */
  finalizer(): Promise<Finalizer | null>;
}

/** A cluster as one command sees it. Only this can take the lease. */
export interface AdmittedCluster extends ManagedCluster {
  readonly scope: OperationScope;

  /** For `plan`: prints the infrastructure changes, and makes none. */
  preview(): Promise<Preview>;
  /** Runs the checks that precede any change. Null if the nodes cannot be planned yet. */
  check(request: RolloutRequest): Promise<Target | null>;
  /**
   * Makes the changes that precede a run, such as applying Terraform. If the returned target differs from the checked one, the nodes are
   * planned again.
   */
  prepare(checked: CheckedRollout | null): Promise<Target>;
  /** Returns this cluster with the image from before the last upgrade as its target. Rejects if there is no such image. */
  previous(): Promise<AdmittedCluster>;
  /** Reads the cluster again and rolls it back, unless that would discard writes. Absent if this command must not roll back. */
  readonly rollBack?: (() => Promise<void>) | undefined;
  /** Returns the nodes and connections on which an unfinished run continues. */
  resume(record: RunRecord): Promise<Deployment>;
  /** Rejects if aborting the unfinished run would leave a node without a way to recover. */
  checkAbort?(): Promise<void>;
  /** Repeats the steps that protect a cluster after its last run, in case that command was killed. Called if a rollout has nothing to do. */
  completeLastRun?(): Promise<void>;
}

/** A diagnosis of the nodes, with the next repair as a command. */
export interface RepairAdvice {
  /** The nodes that are not healthy voters. */
  readonly out: readonly string[];
  /** The nodes that a rollout would replace only because they do not answer. Absent if there are none. */
  readonly unreachable?: readonly string[];
  /** The nodes that do not recover by themselves. Absent if there are none. */
  readonly failed?: readonly string[];
  /** The running instances that do not answer. Absent if there are none. */
  readonly silentInstances?: readonly string[];
  /** The instances that are stopped. Absent if there are none. */
  readonly stoppedInstances?: readonly string[];
  /** The node whose service keeps failing, if the next repair tries a new machine for it. */
  readonly trial?: string;
  /** The advice if that node fails on a new machine too. Absent if the operator must then decide about its data. */
  readonly afterTrial?: Differences;
  readonly problems: readonly string[];
  /** The command for the next repair. Absent if the operator must wait or decide. */
  readonly next?: NextStep;
  /** The kind of the next repair. `new-data` is a rebuild or a restore, and `in-place` changes no instance. Absent if that is undecided. */
  readonly cure?: 'in-place' | 'inspect' | 'new-data' | 'new-instance' | 'wait';
  /** Whether data or the quorum is lost, so that no upgrade or rollback can begin before the repair. Absent if nothing is to repair. */
  readonly comesFirst?: boolean;
}

/** The releases in which the nodes differ and their spare instances, with the command that aligns them. */
export interface Differences {
  readonly problems: readonly string[];
  readonly next: NextStep;
}

/** The advice that follows from an observation of the nodes. */
export interface NodeAdvice {
  readonly repair: RepairAdvice;
  readonly differences?: Differences | undefined;
}

/** The fields of `status --json` that describe the members. */
export type Described = object & {
  readonly repair?: RepairAdvice | undefined;
  readonly differences?: Differences | undefined;
  readonly rejectedLogins?: readonly RejectedLogin[];
  /** The findings of `status --check` about the nodes. */
  readonly findings?: readonly StatusFinding[];
};

/** A service's finalization, and the members that it applies to. */
export interface Finalizer {
  readonly finalization: Finalization;
  /** Connects to the members for the duration of `work`. */
  withMembers<Value>(work: (members: Members) => Promise<Value>): Promise<Value>;
}

/** Open connections to the members, outside a run. */
export interface Members {
  readonly connection: ClusterConnection;
  readonly clock: Clock;
  /** Observes every member. It tries again until each unhealthy one has failed `maxObservations` times. Default: a few times. */
  observe(maxObservations?: number): Promise<Observation>;
  /** Reads the service version that a replacement node would run. Null for an adopted cluster, where Moult launches no instances. */
  deployedVersion(): Promise<string | null>;
}

/** The process that executes a run, with its options. */
export interface Runner extends CommandProcess {
  readonly roleNames?: RoleNames;
  /** Whether a test key is written while nodes are replaced. */
  readonly writeProbe: 'on' | 'off';
  /** Whether each run ends with a report. */
  readonly report: 'on' | 'off';
  /** The configured engine settings, not yet validated. A resumed run takes only a higher `memberMs` from them. */
  readonly settings?: Readonly<Record<string, unknown>> | undefined;
  /** The names of the state that the operator has accepted to lose, with `--accept-loss`. */
  readonly acceptedLosses?: readonly string[] | undefined;
  /** The names of the data that may be unavailable while a node is stopped, from `--accept-downtime`. */
  readonly acceptedDowntime?: readonly string[] | undefined;
  /** The configured hooks, alarms, approval and maintenance windows; absent if there are none. */
  readonly checks?: CheckSetup;
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
}

/** The input of a plan, apart from the target. */
export interface RolloutRequest {
  readonly intent: Intent;
  /** The last run when the plan was made. If another run begins meanwhile, the new one is refused. */
  readonly last: ObservedRun;
  /** Additional warnings to include in the plan, which the journal records. */
  readonly cautions?: readonly string[];
  /** How often in a row a member must fail before it counts as unhealthy. Default: a few. */
  readonly maxObservations?: number;
  /** The only nodes to replace. */
  readonly only?: Selection;
  /** The checks between the nodes of an upgrade. */
  readonly checks?: readonly PlannedCheck[];
  /** The names of the state that the rollout may lose. */
  readonly acceptedLosses?: readonly string[] | undefined;
  /** The names of the data that may be unavailable while a node is stopped. */
  readonly acceptedDowntime?: readonly string[] | undefined;
  /** Present if the command goes on to replace nodes even if this plan is empty, as a rotation does. */
  readonly replacesLater?: true;
}

/** A plan or the reasons why none is needed, and the observation that it rests on. */
export type PlannedRollout = { readonly seen: Observation } & (
  | { readonly kind: 'planned'; readonly plan: Plan }
  | {
      readonly kind: 'nothing-to-do';
      readonly because: readonly string[];
      readonly cautions: readonly string[];
      /** The refusals that would apply if any node needed replacing. They also appear in `cautions`. */
      readonly refusals: readonly Refusal[];
    }
);

/** A rollout's target, and the plan that was made for it before any change. */
export interface CheckedRollout {
  readonly target: Target;
  readonly planned: PlannedRollout;
}

/** The infrastructure part of `plan`. */
export interface Preview {
  readonly hasChanges: boolean;
  /** Fields for the JSON result. */
  readonly result: object;
  /** The target for planning the nodes; null if they cannot be planned yet. */
  readonly target: Target | null;
}

/** The target of a rollout: the image for the nodes, and how to plan for it. */
export interface Target {
  /** Observes the nodes, and returns the planner's input. */
  observe(request: RolloutRequest): Promise<Omit<PlanRequest, 'guardLeft' | 'intent'>>;
  /** Rejects a result of the planner that this kind of cluster cannot carry out. Changes nothing. */
  checkPlan(planned: PlannedRollout): Promise<void>;
  /** Advice for a refused plan: further sentences, and the next command. */
  advise(
    request: RolloutRequest,
    refusals: readonly Refusal[],
    seen: Observation,
  ): Promise<{ readonly sentences: readonly string[]; readonly next: NextStep | undefined }>;
  /** Reads the values that would override the target's settings. Undefined if nothing can. Never rejects. Omit if it has no settings. */
  readOverrides?(seen: Observation): Promise<OverrideReport | undefined>;
  /** The command `status`, for a refusal that has no better next step. */
  readonly status?: NextStep;
  /** The fields of a new run's record that a later rollback needs. Omit if the plan has everything. */
  origin?(plan: Plan, last: ObservedRun): Promise<Pick<RunRecord, 'from' | 'keepsImage'>>;
  readonly deployment: Deployment;
}

/** The connections of one run. */
interface RunConnections {
  readonly ports: Ports;
  /** Opens a client for test writes on a node. Absent if the service lacks the capability `keyValue`. */
  readonly writer: ((node: string) => Promise<Pick<KeyValueClient, 'delete' | 'write'>>) | undefined;
  /** Replaces `writer` for a service that can write only its marker. */
  readonly markerWrites?: MarkerWrites | undefined;
  /** Joins the members of a new cluster. Absent if they join each other by themselves. */
  readonly initialize?: (() => Promise<void>) | undefined;
}

/** The nodes that a run works on. */
export interface Deployment {
  /** Connects to the nodes for the duration of `work`, and does the setup and cleanup around a run, such as suspending Auto Scaling. */
  execute(run: string, plan: Plan, work: (connections: RunConnections) => Promise<RunEnd>): Promise<RunEnd>;
  /** Plans again after a completed run. Returns the run's target and the Terraform changes that are still pending (null without Terraform). */
  recheck(plan: Plan): Promise<{ readonly target: Target; readonly pending: readonly string[] | null }>;
  /** Performs the final steps after a completed run, such as enabling authentication or pruning snapshots. */
  finish(plan: Plan, last: ObservedRun): Promise<void>;
  /** Returns the advice that an observation calls for. */
  adviseOnNodes(seen: Observation): Promise<NodeAdvice>;
  /** Returns the lines of a node's log that explain a halt. Omit if the halt itself quotes all that is known. */
  quoteLog?(halt: Halt): Promise<readonly string[]>;
  /** Absent if the cluster's writes cannot be verified. */
  readonly verifiable?: VerifiableCluster | undefined;
  readonly report: ReportSource;
  readonly roleNames?: RoleNames;
}
