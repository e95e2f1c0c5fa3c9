import type { ObservedAgent } from './agent.js';
import type { ServiceAlert } from './alert.js';
import type { DataHealth } from './data-health.js';
import type { AbsenceLimit, DataRepair, DataRepairSchedule } from './data-repair.js';
import type { ObservedDisks } from './disks.js';
import type { MountedVolume } from './mounted-volume.js';
import type { MemberProblem, MissingPath } from './problem.js';
import type { ObservedRoots } from './roots.js';
import type { Downtime } from './downtime.js';
import type { ObservedUnits } from './in-place.js';
import type { ObservedScalingGroup } from './scaling-group.js';
import type { StateAtRisk } from './state-at-risk.js';
import type { UnsafeSetting } from './unsafe-setting.js';

/** Milliseconds since the epoch by the runner's clock. */
export type Instant = number;

/**
 * The state of the cloud, the instances and the service at one time. Cloud reads are eventually consistent; instances and members are
 * queried directly.
 */
export interface Observation {
  readonly at: Instant;
  readonly cloud: ObservedCloud;
  readonly guests: readonly ObservedGuest[];
  readonly service: ObservedService;
  /** Present only during a run of the strategy `restart`. */
  readonly units?: readonly ObservedUnits[];
  /** Present only under the strategy `group`. */
  readonly scalingGroup?: ObservedScalingGroup;
  /** The nodes whose instances, volumes and snapshots were queried. Omitted if all were. */
  readonly shown?: readonly string[];
  /** The measured round trip between the runner and the instances (ms). Omitted if unknown. */
  readonly roundTripMs?: number;
}

/** The state that the cloud's API reports. */
export interface ObservedCloud {
  readonly instances: readonly ObservedInstance[];
  readonly volumes: readonly ObservedVolume[];
  readonly snapshots: readonly ObservedVolumeSnapshot[];
  /** When the credentials in use expire, or `never`. */
  readonly credentialsEnd: Instant | 'never';
  /** The state of the root volumes and their replacement tasks. Present only under the strategy `replace-root-volume`. */
  readonly roots?: ObservedRoots;
}

/** An instance found by the cluster's and node's tags. */
export interface ObservedInstance {
  readonly id: string;
  readonly node: string;
  readonly image: string;
  readonly templateVersion: number;
  readonly zone: string;
  readonly state: 'pending' | 'running' | 'stopping' | 'stopped' | 'shutting-down' | 'terminated';
  /** The cloud's reason for the state, if it gives one. */
  readonly because?: string;
  /** Set if the cloud has stopped the instance, because it retires its host. */
  readonly isRetired?: true;
  /** The volumes with DeleteOnTermination set, or `unread` if that is unknown, which is treated as unsafe. */
  readonly deletesOnTermination: readonly string[] | 'unread';
  /** Termination protection. Omitted if it was not queried, or access was denied. */
  readonly protection?: 'on' | 'off';
  /** Stop protection, which also prevents termination. Omitted if it was not queried, or access was denied. */
  readonly stopProtection?: 'on' | 'off';
  /** Manual changes to this instance that its replacement will not have. Omitted if there are none, or they were not queried. */
  readonly losses?: readonly Loss[];
}

/** A manual change to an instance that cannot be carried over to its replacement. */
export interface Loss {
  readonly what: string;
  readonly before: string;
  readonly after: string;
  /** Advice for the operator. */
  readonly next: string;
}

/** A data volume, found by its id. */
export interface ObservedVolume {
  readonly id: string;
  readonly zone: string;
  readonly attachment:
    | { readonly kind: 'free' }
    | { readonly kind: 'attached' | 'attaching' | 'detaching'; readonly instance: string };
  /** From the volume's tag. A volume that was ever initialised is never formatted again. */
  readonly history: 'blank' | 'initialised';
  /** Present while the volume belongs to a cluster whose first creation has not finished. */
  readonly founding?: true;
  /** Present if the volume was created from a snapshot, and no run has used it since. */
  readonly restored?: true;
  /** The service version of the last instance that the volume was attached to, if known. */
  readonly version?: string;
}

/** A snapshot of a data volume, tagged with the plan it was taken for. */
export interface ObservedVolumeSnapshot {
  readonly id: string;
  readonly volume: string;
  readonly plan: string;
  readonly state: 'pending' | 'completed' | 'error';
}

/** The status that an instance reports when it is queried directly, for example over SSH. */
export interface ObservedGuest {
  readonly instance: string;
  readonly at: Instant;
  readonly answer:
    | { readonly kind: 'silent'; readonly because: string }
    | {
        readonly kind: 'answered';
        readonly imageTest: 'running' | 'passed' | 'failed';
        readonly service: 'running' | 'stopped';
        readonly volume: { readonly kind: 'unmounted' } | MountedVolume;
        /** The IP addresses in the instance's metadata. A moved address counts as arrived once it is listed here. */
        readonly addresses: readonly string[];
        /** Disk usage. Values that the instance does not report are omitted, which is not an error. */
        readonly disks?: ObservedDisks;
        /**
         * The root volume that the instance booted from, identified by its SSH host key. Only for `replace-root-volume`, where a response
         * from the old system must not be mistaken for one from the new.
         */
        readonly root?: string;
        /**
         * The volume that currently holds the service's data directory; the root volume if nothing is mounted there. Only for
         * `replace-root-volume`, where a missing mount would start an empty member under the old name.
         */
        readonly dataOn?: string;
        /**
         * Present if the service has written to its data directory on this root volume, even if the data volume was mounted over it
         * since. The text names the cause and the fix. Only for `replace-root-volume`.
         */
        readonly emptyStart?: string;
        /**
         * Whether a file on the data volume was modified since this root volume was attached. Omitted if unknown. Only for
         * `replace-root-volume`.
         */
        readonly dataWritten?: 'yes' | 'no';
        /** Present if a reboot could start the service before its data volume is mounted. Only for `replace-root-volume`. */
        readonly mountDependency?: 'missing';
        /** Present while the service is down after an unexpected exit. `service` is still `running` if systemd will restart it. */
        readonly crash?: ServiceCrash;
        /** Present if the service is stopped because systemd killed it at its stop timeout. */
        readonly killed?: true;
      };
}

/** An unexpected exit of the service. */
export interface ServiceCrash {
  /** `failed`: systemd has given up, or the service is in a restart loop. `restarting`: it may still recover. */
  readonly kind: 'failed' | 'restarting';
  /** The first error of the failed start, or the last lines of a log that has none. */
  readonly log: string;
}

/** The state of the service, from querying each member directly. */
export interface ObservedService {
  readonly members: readonly ObservedMember[];
  readonly guard: ObservedGuard;
  readonly unsafe: readonly UnsafeSetting[];
  /** The groups of nodes that hold the same data. Required for a leaderless service: while they are missing, no node is taken down. */
  readonly groups?: readonly ReplicaGroup[];
  /** Cluster-wide operations that must finish before a node is stopped or counts as healthy again, such as `a repair runs on kv-2`. */
  readonly waitsFor?: readonly string[];
  readonly missingPath?: MissingPath;
  /** Running work that grows with the data. While it advances, the deadlines of a run restart. */
  readonly work?: readonly MemberWork[];
  /** Omitted during a run, and if the service does not report it. */
  readonly data?: DataHealth;
  /** The data repairs that nodes owe. Omitted if a returning member always catches up by itself. */
  readonly dataRepairs?: readonly DataRepair[];
  /** Omitted unless the nodes repair their data regularly. */
  readonly dataRepairSchedule?: DataRepairSchedule;
  /** The limits on a member's absence, beyond which deleted data returns. */
  readonly absenceLimits?: readonly AbsenceLimit[];
  /** The client agents. They never block a rollout. Omitted if the service has none, or no member could list them. */
  readonly agents?: readonly ObservedAgent[];
  /** Warnings about settings that do not block a rolling upgrade, one sentence each. */
  readonly cautions?: readonly string[];
  /** The problems that `status --check` reports. Those that a plan should show must also be among the cautions. */
  readonly alerts?: readonly ServiceAlert[];
  /** State outside the replicated data that replacing a node or moving leadership would lose. The planner ignores it; its caller decides. */
  readonly atRisk?: readonly StateAtRisk[];
  /** Service-specific values that its version rules depend on. The driver defines the names. */
  readonly facts?: Readonly<Record<string, string>>;
  /** The longest election timeout (ms) configured on any member; omitted if no member reports one. */
  readonly electionTimeoutMs?: number;
  /**
   * How long a member may be down and still catch up from the others' logs, limited by the member with the shortest log. `remedy` is a
   * sentence without a full stop. Omitted if a member can always catch up.
   */
  readonly catchUp?: {
    readonly node: string;
    readonly setting: string;
    readonly windowMs: number;
    readonly remedy: string;
    /** Present if a plan with longer deadlines only gets a warning. Raising a deadline beyond the window is still refused. */
    readonly warnsOnly?: true;
  };
}

/** Work that a member must finish before it counts as healthy, such as an index check. */
export interface MemberWork {
  readonly node: string;
  /** Identifies the work, or its current part. The first report of a task counts as progress. */
  readonly task: string;
  /** Rises as the task advances. Only a new maximum counts, so work that keeps starting over runs into its deadline. */
  readonly done: number;
  /** The progress for the operator, such as `3 of 20 indexes checked`. */
  readonly says: string;
}

/** The nodes that hold one part of the data. A quorum is the case of one group with all nodes. */
export interface ReplicaGroup {
  /** Names the data in messages: `keyspace orders`. Several groups may share a name. */
  readonly name: string;
  readonly members: readonly string[];
  /** How many members must be up for the data to stay available. */
  readonly needs: number;
}

/** One member's own report. */
export interface ObservedMember {
  readonly node: string;
  readonly at: Instant;
  readonly answer: MemberSilence | MemberAnswer;
}

/**
 * A member whose status is unavailable. `heard` is set if it did respond: `no-rights` if it denied access, `learner` if it is not a voter
 * yet.
 */
export interface MemberSilence {
  readonly kind: 'silent';
  readonly because: string;
  readonly heard?: 'no-rights' | 'learner';
  /** Set if it has responded, but a path of its description has no valid value in the response. */
  readonly isUnfit?: true;
  /** The causes that its instance or its log shows. Omitted if none is known. */
  readonly problems?: readonly MemberProblem[];
  /** Present only if it keeps crashing, and a healthy member has checked whether it may stop: the reasons why it must not. */
  readonly stopBlockers?: readonly string[];
}

/** The status of a member that responded. */
export interface MemberAnswer {
  readonly kind: 'answered';
  readonly healthy: boolean;
  /** Why the member is not healthy. If the driver omits this, the cause is reported as unknown. */
  readonly problems?: readonly MemberProblem[];
  /** Set if the member is configured to have no vote. It counts for no quorum, but that needs no repair. */
  readonly isNonVoter?: true;
  readonly version: string;
  /** A service without a leader omits `term`, `leader`, `appliedIndex` and `digest`. Any other service must report `leader` and `appliedIndex`, and `digest` unless it is `unproved`. */
  readonly term?: number;
  readonly leader?: string | null;
  /** The cluster's members as this one knows them, by node name, one entry per peer (a duplicate shows up twice). */
  readonly voters: readonly string[];
  /** The peers without a vote, by node name, or else by address. Required for the strategy `group`. */
  readonly nonVoters?: readonly string[];
  /** The members that this one considers up and in normal service, including itself. Required for a leaderless service. */
  readonly sees?: readonly string[];
  /** The reasons why this member has not caught up yet, such as `kv-2 holds hints for it`. Required for a leaderless service. */
  readonly waitsFor?: readonly string[];
  /** The reasons why this member must not stop now. Required before its stop if the service has the trait `checksStop`. */
  readonly stopBlockers?: readonly string[];
  /** Blocks its stop too, except for the names that the plan accepts. */
  readonly downtime?: readonly Downtime[];
  /** Set if `downtime` may be incomplete, because a query has failed. */
  readonly whyDowntimeUnknown?: string;
  /** Members with a lower rank are upgraded first, and rolled back last. */
  readonly role?: { readonly name: string; readonly rank: number };
  readonly appliedIndex?: number;
  /** Whether this member's own copy of the data has the marker key that was written before the replacement. */
  readonly sentinel: 'readable' | 'missing' | 'unread';
  /**
   * The hash of the plan that wrote the marker key (`sentinel`) on this member. Set by drivers that cannot tell whether the key is the
   * latest one.
   */
  readonly sentinelOf?: string;
  /** A digest of the replicated data at a revision that all members have. Equal digests mean equal data. */
  readonly digest?: string;
  /** Set if the member's volume also has usable data of another version, which a conversion or its rollback has left. */
  readonly keepsOtherData?: true;
  /** Whether the member is eligible to become leader. Default: true for a healthy voter. */
  readonly mayLead?: boolean;
  /**
   * The id that the member stores with its data (Consul: node id, etcd: member id). A member that starts empty under an old name has a
   * different one. If the driver omits it, `replace-root-volume` is refused unless the id is declared `unproved`.
   */
  readonly member?: string;
}

/** The state of the guard, the setting that stops a service from removing absent members, and the values to restore after the run. */
export type ObservedGuard =
  | { readonly kind: 'not-needed' }
  | { readonly kind: 'unread' }
  | { readonly kind: 'on' | 'off'; readonly settings: Readonly<Record<string, string>> };
