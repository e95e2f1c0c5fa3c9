// The installed package ships the declarations of this file, so it imports only files that ship with it.
import type {
  AccessGrant,
  BuiltImage,
  ChangeResult,
  ClusterBackup,
  ClusterEvent,
  ClusterOutputs,
  ClusterPlan,
  ClusterStatus,
  ExpiredEnvironment,
  IssuedAccess,
  JournalEntry,
  OperatorPolicy,
  PreflightFinding,
} from './results.js';

export { ClusterError, type ClusterFailure } from './cluster-error.js';
export type {
  AccessGrant,
  ArchiveStatus,
  BuiltImage,
  ChangeResult,
  ClusterBackup,
  ClusterEvent,
  ClusterOutputs,
  ClusterPlan,
  ClusterStatus,
  ExpiredEnvironment,
  IssuedAccess,
  JournalEntry,
  NextStep,
  NodeStatus,
  OperatorPolicy,
  PreflightFinding,
  StatusFinding,
} from './results.js';

/** The output of a cluster's commands, and the answers to their questions. */
export interface ClusterIo {
  /** Receives each line that the command line would print. */
  readonly onMessage?: (line: string) => void;
  readonly onEvent?: (event: ClusterEvent) => void;
  /** Answers a confirmation prompt. Without it, a command that needs one fails with `confirmation-required`. */
  readonly confirm?: (question: string) => boolean | Promise<boolean>;
}

/** The options of `Cluster.open`. */
export interface OpenClusterOptions {
  /** The folder of `moult.config.ts`. Default: the working folder. */
  readonly folder?: string;
  readonly environment: string;
  /** The cluster's name. It is required if the file defines several. */
  readonly name?: string;
  readonly io?: ClusterIo;
  /** Stops every command of this cluster at its next safe point. */
  readonly signal?: AbortSignal;
  /** Environment variables for this cluster, such as `AWS_PROFILE`, on top of the process's. */
  readonly variables?: Readonly<Record<string, string | undefined>>;
}

/** The option of every command. */
export interface CommandOptions {
  /** Stops this command at its next safe point. Calling it again resumes. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of a command that replaces nodes. */
export interface RolloutOptions extends CommandOptions {
  /** Whether a test key is written to measure availability. Default: true. */
  readonly writes?: boolean | undefined;
  /** The names of the data that may be unavailable while a node is stopped, such as an index without replicas. The plan records them. */
  readonly acceptDowntime?: readonly string[] | undefined;
}

/** The options of a command that is refused if it would lose state, such as a logical replication slot or the only copy of a topic. */
export interface LossOptions extends CommandOptions {
  /** The names of the state that may be lost, which the journal records. */
  readonly acceptLoss?: readonly string[] | undefined;
}

/** The options of `plan`. */
export interface PlanOptions extends LossOptions, Pick<RolloutOptions, 'acceptDowntime'> {
  /** A file to save the plan in. */
  readonly out?: string | undefined;
  /** The path of a rehearsal record from another machine. */
  readonly rehearsal?: string | undefined;
}

/** The options of `apply`. */
export interface ApplyOptions extends RolloutOptions, Pick<PlanOptions, 'acceptLoss' | 'rehearsal'> {
  /** Whether clients write throughout the run, and a lost write fails the command. Only for adopted clusters. */
  readonly verifyWrites?: boolean | undefined;
  /** The reason for upgrading without a rehearsal, which the journal records. */
  readonly skipRehearsal?: string | undefined;
  /** Whether to store a backup before any node is replaced. Default: only if `rollback` cannot undo the change. */
  readonly backup?: boolean | undefined;
}

/** The options of `restart`. */
export interface RestartOptions
  extends LossOptions, RolloutOptions, Pick<ApplyOptions, 'skipRehearsal' | 'verifyWrites'> {
  readonly reboot?: boolean | undefined;
  /** The text of a script that runs on each node while its member is stopped. Only for adopted clusters. */
  readonly run?: string | undefined;
  /** The version that restarted members must report. `run` requires it. */
  readonly serviceVersion?: string | undefined;
}

/** The options of `finalize`. */
export interface FinalizeOptions extends CommandOptions {
  /** Whether to store a backup first. Default: true. */
  readonly backup?: boolean | undefined;
}

/** The options for taking a backup. */
export interface BackupOptions {
  readonly keepDays?: number | undefined;
  /** A duration such as `20h`. No backup is taken if the cluster can load a more recent one. */
  readonly ifOlderThan?: string | undefined;
  /** Leaves SSH open to this machine, instead of returning it to the address that had it. */
  readonly keepSsh?: boolean | undefined;
}

/** The options of `build`. */
export interface BuildOptions extends CommandOptions {
  /** Rebuilds an unchanged definition, for security updates. */
  readonly refresh?: boolean;
  /** Only copies pinned images, and fails if one is not pinned. */
  readonly locked?: boolean;
  /** The subnet of the build instances. Default: one of the default VPC. */
  readonly subnet?: string;
  /** The CIDR block with SSH access to the build instances. Default: this machine. */
  readonly admit?: string;
}

/** The options of `rehearse`. */
export interface RehearseOptions extends CommandOptions {
  /** The Git revision to start from. Default: the definition that the environment runs. */
  readonly from?: string;
  readonly scenario?: string;
  /** Adds the service's heavy load beside the checked clients. */
  readonly load?: 'heavy';
  /** Whether the definition's hooks run. */
  readonly hooks?: boolean;
  /** A second path for the rehearsal record. */
  readonly record?: string;
}

/** The options of `logs`. */
export interface LogOptions extends CommandOptions {
  /** Default: every node. */
  readonly node?: string | undefined;
  /** An age such as `2h`, or a time in ISO 8601 with its offset. Default: the whole log. */
  readonly since?: string | undefined;
  /** A program whose lines are omitted, as the log names it before the process id. */
  readonly exclude?: string | undefined;
  /** Whether to wait for new lines, also from a node's next machine. A cancellation then resolves. */
  readonly follow?: boolean | undefined;
}

/** Receives a log line. The node's next line waits for a returned promise. */
export type LogListener = (line: string, node: string) => unknown;

/** The options of `ssh`. */
export interface SshOptions extends CommandOptions {
  /** The command's standard input. Default: empty. */
  readonly input?: string | AsyncIterable<Uint8Array | string>;
  /** Receives the output. The next chunk waits for a returned promise. */
  readonly onOutput?: (bytes: Uint8Array, stream: 'stdout' | 'stderr') => unknown;
  /** Allocates a pseudo-terminal. `type` is the value of `TERM`. */
  readonly terminal?: {
    readonly type: string;
    readonly rows: number;
    readonly columns: number;
    readonly onResize?: (resize: (rows: number, columns: number) => void) => unknown;
  };
}

/** The result of `switchover`. The two nodes are the same if the named one was the leader already. */
export interface SwitchoverResult {
  readonly previousLeader: string;
  readonly leader: string;
}

/** The mode of `renewCertificates`. All except `renew` are the flags of `renew-certificates`. */
export type RenewalMode =
  | 'renew'
  | 'undo'
  | 'reread'
  | 'rpc-tls'
  | 'authority'
  | 'mesh-ca'
  | 'applications-ready'
  | 'passwords'
  | 'reset-logins';

/**
 * One cluster of `moult.config.ts` in one environment. Each method does what the command of its name does, and reads the file again. It
 * rejects with a {@link ClusterError} unless it has done everything.
 */
export interface Cluster extends AsyncDisposable {
  readonly name: string;
  readonly environment: string;
  /** Runs `moult rehearse` in a child process, because a rehearsal installs its prerequisites and runs a cloud. */
  rehearse(options?: RehearseOptions): Promise<void>;
  build(options?: BuildOptions): Promise<readonly BuiltImage[]>;
  plan(options?: PlanOptions): Promise<ClusterPlan>;
  /** Creates or upgrades the cluster, or resumes. A plan, or the path of a saved one, counts as confirmation. */
  apply(plan?: ClusterPlan | string, options?: ApplyOptions): Promise<ChangeResult>;
  rollback(options?: LossOptions & RolloutOptions): Promise<ChangeResult>;
  finalize(options?: FinalizeOptions): Promise<void>;
  /** With `auto`, it replaces one node only if EC2 reports its instance as gone, and otherwise rejects or does nothing. */
  repair(
    options?: LossOptions & RolloutOptions & { readonly auto?: boolean | undefined },
  ): Promise<ChangeResult>;
  replace(
    nodes: readonly string[],
    options?: LossOptions & RolloutOptions & { readonly rebuild?: boolean | undefined },
  ): Promise<ChangeResult>;
  /** Restarts the named members, by default all, one after the other. It asks for confirmation. */
  restart(nodes?: readonly string[], options?: RestartOptions): Promise<ChangeResult>;
  /** Moves the leader to `node`, by default the most advanced member that can lead, and waits until the cluster is healthy. */
  switchover(node?: string, options?: LossOptions): Promise<SwitchoverResult>;
  pause(because: string, options?: CommandOptions): Promise<void>;
  /**
   * `format` confirms that these volumes never held data. `deadlinesMs` raises deadlines by step, such as `{ prove: 3_600_000 }`; its key
   * `member` raises the setting `memberMs`.
   */
  resume(
    because: string,
    options?: LossOptions &
      RolloutOptions & {
        readonly format?: readonly string[] | undefined;
        readonly deadlinesMs?: Readonly<Record<string, number>> | undefined;
      },
  ): Promise<ChangeResult>;
  /** A run that was aborted is not complete, so this rejects with `aborted`, as the command exits with 3. */
  abort(because: string, options?: RolloutOptions): Promise<ChangeResult>;
  status(options?: CommandOptions): Promise<ClusterStatus>;
  /** The journal of a run. Default: the last one. */
  journal(options?: CommandOptions & { readonly run?: string }): Promise<readonly JournalEntry[]>;
  logs(onLine: LogListener, options?: LogOptions): Promise<void>;
  /** Runs a shell command, or else the login shell, as the login user. Resolves with its exit code, also if that is not 0. */
  ssh(node: string, command?: string, options?: SshOptions): Promise<number>;
  outputs(options?: CommandOptions): Promise<ClusterOutputs>;
  /** Keeps a tunnel to the members open during `use`, which receives the environment variables of the service's client. A cancellation closes it. */
  connect<Value>(
    use: (variables: Readonly<Record<string, string | undefined>>, signal: AbortSignal) => Promise<Value>,
    options?: CommandOptions,
  ): Promise<Value>;
  /** `policy` is the text of the application's own rules. With `monitoring`, the login can only read metrics. */
  issueAccess(
    application: string,
    options?: CommandOptions & {
      readonly prefix?: string;
      readonly policy?: string;
      readonly monitoring?: boolean;
      readonly days?: number;
    },
  ): Promise<IssuedAccess>;
  listAccess(options?: CommandOptions): Promise<readonly AccessGrant[]>;
  /** With `earlier`, the application keeps its newest login. */
  revokeAccess(application: string, options?: CommandOptions & { readonly earlier?: boolean }): Promise<void>;
  enableAuthentication(options?: CommandOptions): Promise<void>;
  renewCertificates(
    mode?: RenewalMode,
    options?: LossOptions & RolloutOptions & { readonly removeAgents?: readonly string[] | undefined },
  ): Promise<ChangeResult>;
  /** Takes a backup. If `ifOlderThan` finds a recent one, it returns that instead. */
  backup(options?: BackupOptions & CommandOptions): Promise<ClusterBackup>;
  listBackups(options?: CommandOptions & { readonly from?: string }): Promise<readonly ClusterBackup[]>;
  deleteBackup(id: string, options?: CommandOptions): Promise<void>;
  /** Restores a backup, by default the newest. `from` is the environment that has it. `to` names a time in its archive instead (ISO 8601). */
  restore(
    id?: string,
    options?: CommandOptions & Readonly<Partial<Record<'from' | 'to', string | undefined>>>,
  ): Promise<void>;
  /** Rebuilds a cluster that has lost its quorum from one member's data, by default the most advanced survivor's. */
  restoreFromSurvivor(node?: string, options?: CommandOptions): Promise<void>;
  abandonRestore(options?: CommandOptions): Promise<void>;
  destroy(options?: CommandOptions & { readonly deleteData?: boolean | undefined }): Promise<void>;
  sweep(
    options?: CommandOptions & { readonly dryRun?: boolean | undefined },
  ): Promise<readonly ExpiredEnvironment[]>;
  /** Resolves also if a check fails. */
  preflight(options?: CommandOptions): Promise<readonly PreflightFinding[]>;
  policy(
    options?: CommandOptions & {
      readonly account?: string | undefined;
      readonly part?: number | undefined;
      /** Returns the additional policy for copying and tagging pinned images, and for their KMS keys. */
      readonly images?: boolean | undefined;
    },
  ): Promise<OperatorPolicy>;
  /** Stops the running commands at their next safe point, and waits for them. Later commands are refused. */
  close(): Promise<void>;
}
