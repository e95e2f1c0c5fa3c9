// This module has no imports, so that its declarations can ship as one file with the bundled `moult`.

/** A value of a service's own configuration. */
export type SettingValue =
  | string
  | number
  | boolean
  | readonly SettingValue[]
  | { readonly [key: string]: SettingValue };

/** The service of a cluster. */
export interface ServiceOptions {
  /** A built-in service. `moult init --help` lists them. */
  readonly name: string;
  /** The exact version. Edit it to upgrade. */
  readonly version: string;
  /** Entries of the service's own configuration. They are built into the image, so they must not contain secrets. */
  readonly settings?: Readonly<Record<string, SettingValue>>;
  /** Replaces the publisher's download with a mirror's URL, or with a file relative to `image.folder`. It must hold `version`. */
  readonly source?:
    | { readonly url: string; readonly sha256: string }
    | { readonly file: string; readonly sha256: string };
  /** PostgreSQL: the extensions to install, such as `pgvector`. */
  readonly extensions?: readonly string[];
  /** PostgreSQL: the major version to upgrade from. The image then also has its programs. */
  readonly upgradeFrom?: number;
  /** Lets the service's user use the node's IAM role, which can read the secrets of all nodes. Default: `false`. */
  readonly usesNodeRole?: boolean;
}

/** A file to add to the image. */
export interface ImageFileOptions {
  /** The source path, relative to the folder of `moult.config.ts` or to `image.folder`. */
  readonly from: string;
  /** The absolute path on the image. */
  readonly to: string;
  /** The file's permissions on the image. Default: `0o644`. */
  readonly mode?: number;
}

/** The machine image of a cluster. */
export interface ImageOptions {
  /** The base image: a name pattern, and the accounts that may own it. Default: the Debian release that the service version is tested on. */
  readonly base?: { readonly name: string; readonly owners?: readonly string[] };
  /** The Debian release, such as 13. Default: the one that the service version is tested on. */
  readonly debian?: number;
  /** The CPU architecture. Default: `x86_64`. */
  readonly architecture?: 'x86_64' | 'arm64';
  readonly files?: readonly ImageFileOptions[];
  /** Scripts that run as root, in order, after the service is installed. */
  readonly scripts?: readonly string[];
  /** Scripts that must succeed on the booted image. */
  readonly tests?: readonly string[];
  /** The folder with the files, the scripts and `moult.lock.json`. Set it if another repository imports the definition. */
  readonly folder?: string;
  /** Adopted clusters only: the id of your own image. */
  readonly id?: string;
}

/** The network of a cluster. By default it gets a VPC of its own. */
export interface NetworkOptions {
  /** The CIDR block of a new VPC, /16 to /22. Default: a free one. */
  readonly cidr?: string;
  /** Three availability zones. Default: the first three that offer the instance type. */
  readonly zones?: readonly string[];
  /** Three subnets of an existing VPC, in three zones. */
  readonly subnets?: readonly string[];
  /** Whether instances in `subnets` get public addresses. Default: false. */
  readonly publicAddresses?: boolean;
  /** Whether the nodes' addresses are reserved in `subnets`. Default: false. */
  readonly reserveAddresses?: boolean;
  /** The id of a Route 53 zone for the cluster's records. */
  readonly hostedZone?: string;
  /** The cluster's DNS name in the hosted zone. Default: `CLUSTER.ENVIRONMENT`. */
  readonly domain?: string;
  /** Up to five further DNS names for the members' certificates, such as that of a proxy or load balancer. */
  readonly certificateNames?: readonly string[];
}

/** A port that monitoring may connect to. */
export interface MonitoringPort {
  readonly port: number;
  /** The port's protocol. Default: `tcp`. */
  readonly protocol?: 'tcp' | 'udp';
  /** The security groups, prefix lists or CIDR blocks that may connect. */
  readonly from: readonly string[];
}

/** A command that runs at events of a run. It reads the event as JSON on standard input. */
export interface HookOptions {
  /** Identifies the hook in the plan and the journal. */
  readonly name: string;
  /**
   * The events at which the hook runs. Its exit code counts at `before-node` and `after-node`: 0 continues, 75 tries again later, and any
   * other pauses the run.
   */
  readonly on: readonly ('run-start' | 'before-node' | 'after-node' | 'run-halt' | 'run-end')[];
  /** The program and its arguments. No shell is involved. */
  readonly command: readonly string[];
  /** The timeout of one execution of the hook. Default: 60. */
  readonly timeoutSeconds?: number;
  /** How long the hook may keep exiting with 75 before the run pauses. Default: 30. */
  readonly waitMinutes?: number;
}

/** CloudWatch alarms that must be OK for an upgrade to continue. */
export interface AlarmOptions {
  /** Metric or composite alarms in the cluster's account and region. */
  readonly names: readonly string[];
  /** How long the alarms are watched after each node's bake time. Default: the longest evaluation time plus a minute, at most 15 minutes. */
  readonly watchSeconds?: number;
  /** Whether a firing alarm rolls back, if the service supports the downgrade and no write is lost. Default: false. */
  readonly rollback?: boolean;
}

/** A recurring maintenance window. It ends on the next day if `end` is before `start`. */
export interface WindowOptions {
  /** The days on which the window starts. Default: every day. */
  readonly days?: readonly ('mon' | 'tue' | 'wed' | 'thu' | 'fri' | 'sat' | 'sun')[];
  /** The start time, like `22:00`. */
  readonly start: string;
  readonly end: string;
}

/** The times at which nodes may be replaced. */
export interface MaintenanceOptions {
  /** An IANA name like `Europe/Berlin`. */
  readonly timeZone: string;
  readonly windows: readonly WindowOptions[];
  /**
   * The expected time to replace one node, without its bake time. If a node of the run takes longer, that time is used instead. Default:
   * 10.
   */
  readonly nodeMinutes?: number;
  /** The expected time for a data conversion, which cannot be paused. Default: 60. */
  readonly conversionMinutes?: number;
}

/** Checks between the nodes of an upgrade. They never delay a repair or a rollback. */
export interface CheckOptions {
  readonly hooks?: readonly HookOptions[];
  /** After which nodes an operator must approve before the upgrade continues. Default: `none`. */
  readonly approval?: 'canary' | 'every-node' | 'none';
  /** `false` turns inherited alarms off in an environment. */
  readonly alarms?: AlarmOptions | false;
  /** `false` turns inherited windows off in an environment. */
  readonly maintenance?: MaintenanceOptions | false;
}

/** The settings of a cluster. An environment may override each of them. */
export interface ClusterOptions {
  readonly image?: ImageOptions;
  /** The number of nodes. Default: 3. */
  readonly nodes?: number;
  /** The EC2 instance type. Default: `t3.small`, or `t4g.small` on arm64. */
  readonly instanceType?: string;
  /** Each node's data volume. Default: 8 GiB of `gp3`. `iops` is required for `io1` and `io2`. */
  readonly volume?: {
    readonly sizeGiB?: number;
    readonly type?: 'gp2' | 'gp3' | 'io1' | 'io2';
    readonly iops?: number;
    /** In MiB/s, for `gp3` only. Default: 125. */
    readonly throughput?: number;
  };
  readonly network?: NetworkOptions;
  /** Security groups, prefix lists and CIDR blocks that may connect, in addition to the clients' security group. `none` closes all client ports. */
  readonly clients?: readonly string[] | 'none';
  /** Tags for every resource that Moult creates. */
  readonly tags?: Readonly<Record<string, string>>;
  /** ARNs of IAM policies for the instance role, and ports to open. */
  readonly monitoring?: { readonly policies?: readonly string[]; readonly ports?: readonly MonitoringPort[] };
  /** PostgreSQL: parameters for the whole cluster, such as `work_mem`. They change in place, and others keep their values. */
  readonly clusterSettings?: Readonly<Record<string, boolean | number | string>>;
  /** PostgreSQL: the logical replication slots that survive restarts and switchovers, by name. `plugin` defaults to `pgoutput`; `false` drops a slot. */
  readonly logicalSlots?: Readonly<
    Record<string, { readonly database: string; readonly plugin?: string } | false>
  >;
  /** PostgreSQL: archives WAL and base backups for `restore --to`. `true` keeps 14 days, with a base backup every 24 hours. */
  readonly pointInTimeRecovery?:
    | boolean
    | { readonly retentionDays?: number; readonly baseBackupHours?: number };
  readonly backup?: {
    /**
     * `status` reports the backup as overdue if it is older than this, such as `26h` or `7d`. `false` sets no limit. Default in production:
     * `26h`, which a working WAL archive satisfies too.
     */
    readonly maxAge?: string | false;
    /** An environment in another region of the same account, to which `backup` copies the backups. Default: `false`, for none. */
    readonly copyTo?: string | false;
  };
  /** Whether a new cluster requires clients to authenticate. Default: true. */
  readonly authentication?: boolean;
  /** `swap` (default): a new instance boots before the old one stops. `replace`: afterwards. */
  readonly strategy?: 'swap' | 'replace';
  /** The ARN of the permissions boundary of a new instance role. */
  readonly permissionsBoundary?: string;
  /** Whether `apply` refuses an upgrade that was not rehearsed. Default: false. */
  readonly requireRehearsal?: boolean;
  /** The name under which `moult adopt` recorded the cluster. Moult then upgrades it, but never creates or destroys it. */
  readonly adopted?: string;
  /** The AWS region. Default: `AWS_REGION`. */
  readonly region?: string;
  /** The id of the AWS account. Commands refuse credentials of another one, and `build` shares the image with it. */
  readonly account?: string;
  /** The ARN of a customer-managed KMS key for the image. Required to share it with another account. */
  readonly kmsKey?: string;
  /** The EC2 key pair. Default: `MOULT_KEY_PAIR`. */
  readonly keyPair?: string;
  /** The S3 bucket for state and journals. Default: the one that `moult infra-setup create` creates. */
  readonly stateBucket?: string;
  /** The id of the account that owns `stateBucket`, if that is another account. */
  readonly stateBucketOwner?: string;
  /** A bastion (`user@host:port`) or an EC2 Instance Connect Endpoint. */
  readonly via?: string;
  /** The CIDR block that may open SSH. Default: the address of the machine that runs the command. */
  readonly operatorCidr?: string;
  /** Overrides of the engine's settings, such as bake times and deadlines. */
  readonly rollout?: Readonly<Record<string, unknown>>;
  /** Hooks, approval, alarms and maintenance windows. */
  readonly checks?: CheckOptions;
}

/** An environment's overrides. Objects are merged key by key; lists are replaced. */
export interface EnvironmentOptions extends ClusterOptions {
  readonly service?: Partial<Omit<ServiceOptions, 'name'>>;
}

/** A cluster, and the environments that it runs in. */
export interface ClusterDefinition extends ClusterOptions {
  /** Up to 20 lower-case letters, digits and dashes. */
  readonly name: string;
  readonly service: ServiceOptions;
  readonly environments: Readonly<Record<string, EnvironmentOptions>>;
}

// Marks the results of `defineCluster`. It is a registered symbol, because the configuration file may load another copy of this module.
const marker = Symbol.for('moult.ClusterDefinition');

/** Defines a cluster. Export the result from `moult.config.ts`. Commands validate it when they load the file. */
export function defineCluster(definition: ClusterDefinition): ClusterDefinition {
  return Object.defineProperty({ ...definition }, marker, { value: true });
}

/** Whether a value is a result of {@link defineCluster}. */
export function isClusterDefinition(value: unknown): value is ClusterDefinition {
  return typeof value === 'object' && value !== null && marker in value;
}
