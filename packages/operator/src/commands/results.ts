// The installed package ships the declarations of this file, so it imports nothing. Results may have more fields than are declared here.

/** The changes that `apply` would make. Pass it to `apply` to approve exactly these. */
export interface ClusterPlan {
  readonly hasChanges: boolean;
  /** Terraform's changes. Absent for an adopted cluster, and null while Terraform cannot plan. */
  readonly terraform?: readonly { readonly address: string; readonly action: string }[] | null;
  /** The nodes to replace, in order. Null if there are none, or their order is not known yet. */
  readonly roll: {
    readonly serviceVersion: string;
    readonly moves: readonly { readonly node: string; readonly because: string }[];
    readonly cautions: readonly string[];
  } | null;
  /** Absent if nothing can override the definition, or the members cannot be queried yet. */
  readonly overrides?: OverrideReport;
  /** The inputs of the plan. `apply` refuses the plan if one has changed. */
  readonly basis: {
    readonly cluster: string;
    readonly definition: string;
    readonly image: string;
    readonly state: string | null;
    readonly instances: readonly string[];
  };
}

/** The runs of a command, and the paths of their reports. Both are empty if no node was changed. */
export interface ChangeResult {
  readonly runs: readonly {
    readonly id: string;
    readonly intent: 'create' | 'heal' | 'restart' | 'rollback' | 'scale' | 'upgrade';
    readonly release: string;
    readonly end: { readonly kind: string };
  }[];
  readonly reports: readonly { readonly run: string; readonly json: string; readonly html: string }[];
  /** Present if `restore` would now refuse the newest backup. */
  readonly unrestorableBackup?: { readonly id: string; readonly because: string };
}

/** The current run, and the health of every member. */
export interface ClusterStatus {
  /** The severity of the first finding, or `healthy` without one. */
  readonly verdict: StatusFinding['severity'] | 'healthy';
  /** The problems that monitoring should report: critical ones first, then unknown ones, then warnings. */
  readonly findings: readonly StatusFinding[];
  readonly situation:
    | 'nothing-yet'
    | 'stack-unfinished'
    | 'stack-lost'
    | 'no-machines'
    | 'created'
    | 'under-way'
    | 'paused'
    | 'halted'
    | 'aborting'
    | 'aborted-incomplete';
  /** The current or last run. */
  readonly run: { readonly run: string; readonly intent: string; readonly since: string } | null;
  /** The operations that have begun and not finished, such as `upgrade` or `restore`. `next` is the command that continues each. */
  readonly unfinished?: readonly { readonly kind: string; readonly message: string; readonly next: string }[];
  /** The stored logins that the members reject, with their SSM parameters. Absent if there are none. */
  readonly rejectedLogins?: readonly {
    readonly user: string;
    readonly parameter: string;
    readonly message: string;
    readonly next: string;
  }[];
  /** Absent if nothing can override the definition, or there is no cluster. */
  readonly overrides?: OverrideReport;
  /** Absent if the service's upgrades need no finalization. */
  readonly finalization?: { readonly state: string };
  /** The newest backup that the cluster can load, whose fields are null if there is none. Null if it cannot be read; absent if the cluster is adopted or does not exist. */
  readonly backup?: {
    readonly id: string | null;
    readonly at: string | null;
    readonly ageSeconds: number | null;
    /** Whether no backup is as recent as `backup.maxAge` requires. A working archive satisfies production's default. */
    readonly isOverdue: boolean;
    /** Present if `restore` would refuse the newest backup. */
    readonly unrestorable?: { readonly id: string; readonly because: string };
  } | null;
  /** The backups in the environment that `backup.copyTo` names. Absent without that key. */
  readonly copies?:
    | { readonly kind: 'unreadable'; readonly destination: string; readonly because: string }
    | {
        readonly kind: 'read';
        readonly destination: string;
        readonly newest: { readonly id: string; readonly at: string; readonly ageSeconds: number } | null;
        readonly isOverdue: boolean;
        /** The IDs of newer copies that have lost their key or a snapshot. */
        readonly damaged: readonly string[];
        readonly hasImage: boolean;
        /** Null without `pointInTimeRecovery`. */
        readonly isArchiveReplicated: boolean | null;
      };
  /** Absent unless the cluster exists and has `pointInTimeRecovery`. */
  readonly archive?: ArchiveStatus;
  /** `daysLeft` is rounded down, and negative after the expiry. Null if they cannot be read; absent if there is no cluster. */
  readonly certificates?:
    | readonly { readonly name: string; readonly expires: string; readonly daysLeft: number }[]
    | null;
  /** The state of the data. Absent if the service reports none. */
  readonly data?: {
    readonly summary?: string;
    readonly findings: readonly {
      readonly name: string;
      readonly severity: 'unavailable' | 'unknown' | 'warning';
      readonly node?: string;
      readonly message: string;
    }[];
  };
  /** The nodes that may lack writes until they have compared their data with the other replicas. Absent if there are none. */
  readonly dataRepairs?: readonly {
    readonly node: string;
    readonly state: 'deferred' | 'due' | 'running' | 'unknown';
    readonly because: string;
    /** The command that starts the data repair by hand. */
    readonly command?: string;
  }[];
  /** The nodes; empty if there is no cluster. */
  readonly nodes: readonly NodeStatus[];
  /** The step that continues a stopped run or repairs the cluster. Null if there is none. */
  readonly next: NextStep | null;
}

/** A problem that `status --check` reports. */
export interface StatusFinding {
  /** Identifies the check, such as `backup-overdue`. Later versions may add kinds. */
  readonly kind: string;
  /** `critical`: a person must act. `unknown`: Moult could not tell. */
  readonly severity: 'critical' | 'unknown' | 'warning';
  /** The node, certificate or slot that it concerns. Absent if it concerns the cluster. */
  readonly subject?: string;
  readonly message: string;
  /** The estimated time until the damage is done. Absent if there is no estimate. */
  readonly secondsLeft?: number;
}

/** The values inside the running service that take precedence over its definition. There are none only if both lists are empty. */
interface OverrideReport {
  readonly found: readonly {
    readonly setting: string;
    /** How it was set, such as `ALTER SYSTEM`. */
    readonly source: string;
    readonly nodes: readonly string[];
    /** Null if it may be a secret, or the service does not reveal it. */
    readonly value: string | null;
    /** The value of the definition or its image. Null if it may be a secret. */
    readonly configured: string | null;
    readonly message: string;
  }[];
  /** The sources that could not be read on these nodes. */
  readonly unknown: readonly {
    readonly source: string;
    readonly nodes: readonly string[];
    readonly message: string;
  }[];
}

/** The state of point-in-time recovery. Times are in ISO 8601, and a field that cannot be read is null. */
export interface ArchiveStatus {
  /** The times that `restore --to` can reach, oldest first. Also null if the image is too old to list them. */
  readonly ranges: readonly { readonly from: string; readonly to: string }[] | null;
  /** The times between the ranges. `to` is null while a gap still grows. */
  readonly gaps: readonly { readonly from: string; readonly to: string | null }[] | null;
  /** The primary's last upload. Also null if it has made none. */
  readonly lastArchivedAt: string | null;
  /** The WAL files that wait for the archive, and how long the oldest has waited. */
  readonly backlog: { readonly files: number; readonly ageSeconds: number } | null;
  /** The newest base backup of the current data. Also null if there is none. */
  readonly baseBackup: { readonly at: string; readonly ageSeconds: number } | null;
  /** Empty if archiving and base backups are known to work. Later versions may add kinds. */
  readonly problems: readonly { readonly kind: string; readonly message: string }[];
}

/** A suggested next step. */
export interface NextStep {
  /** The command to run on this cluster, such as `replace`. Null if the step is something else. */
  readonly command: string | null;
  /** The command's operands and flags, such as `['kv-2', '--rebuild']`, without those that select the cluster. */
  readonly args: readonly string[];
  /** The step for a person: a command line, or a sentence. */
  readonly text: string;
}

/** One node, as its member reports it. */
export interface NodeStatus {
  readonly node: string;
  readonly instance: string;
  /** The version of the service. Null if the member does not respond. */
  readonly version: string | null;
  readonly isHealthy: boolean;
  /** Why the member is not healthy, causes before symptoms. Absent if it is healthy. Later versions may add kinds. */
  readonly problems?: readonly { readonly kind: string; readonly message: string }[];
}

/** The values that applications and other stacks need. They contain no secret. */
export interface ClusterOutputs {
  readonly region: string;
  readonly vpcId: string;
  /** The service address of each node, which stays through every upgrade. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly endpoints: readonly string[];
  /** The CA certificates (PEM) with which clients verify the members. */
  readonly authority: string | null;
  readonly clients?: { readonly securityGroupId?: string } | null | undefined;
}

/** An image that is available to the environment. */
export interface BuiltImage {
  readonly region: string;
  readonly imageId: string;
}

/** A stored backup. Times are in ISO 8601. */
export interface ClusterBackup {
  readonly id: string;
  readonly environment: string;
  readonly serviceVersion: string;
  /** The backup has every write that was acknowledged before this time. */
  readonly at: string;
  readonly expires: string;
  /** Present if `ifOlderThan` found this backup, so that no new one was taken. */
  readonly skipped?: true;
}

/** The permissions of an application. */
export interface AccessGrant {
  readonly name: string;
  readonly may: string;
  /** When the credentials expire (ISO 8601), or null if they do not. */
  readonly ends: string | null;
}

/** New credentials of an application. They are stored nowhere else. */
export interface IssuedAccess extends AccessGrant {
  readonly addresses: readonly string[];
  /** The contents of the credential files, by file name. */
  readonly files: Readonly<Record<string, string>>;
}

/** The result of one preflight check. `refused`: `apply` would fail. */
export interface PreflightFinding {
  readonly subject: string;
  readonly state: 'fine' | 'warning' | 'refused';
  readonly says: string;
  readonly next?: string;
}

/** A throwaway environment that has expired. */
export interface ExpiredEnvironment {
  readonly environment: string;
  readonly expires: string;
}

/** An IAM policy document. */
export interface OperatorPolicy {
  readonly Version: string;
  readonly Statement: readonly object[];
}

/** A journal entry. `at` is in milliseconds since the epoch. The other fields of `fact` depend on its `kind`. */
export interface JournalEntry {
  readonly seq: number;
  readonly id: string;
  readonly at: number;
  readonly by: string;
  readonly fact: { readonly kind: string; readonly subject?: string; readonly step?: string };
}

/** A safety check that a step is waiting for. */
interface GateWait {
  readonly subject: string;
  readonly step: string;
  readonly gate: string;
  readonly message: string;
}

/** The progress of a run, as `--events` prints it. */
export type ClusterEvent =
  | { readonly type: 'journal'; readonly entry: JournalEntry }
  | { readonly type: 'waiting'; readonly waits: readonly GateWait[] }
  | {
      readonly type: 'call';
      readonly subject: string;
      readonly effect: string;
      readonly outcome: 'again' | 'refused' | 'unknown';
      readonly message: string;
    }
  | { readonly type: 'unreachable'; readonly message: string };
