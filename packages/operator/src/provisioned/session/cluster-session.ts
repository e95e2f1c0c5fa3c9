import { readCallerIdentity, type Clients, type SshAuth } from '@moult/aws/internal';
import type { Lifetime } from '@moult/cluster-stack/internal';
import type { Entry, Observation, RunEvent } from '@moult/rolling-upgrade/internal';
import type { Config } from '../../account/settings/config.js';
import type { Places } from '../../definition/places.js';
import { isProduction } from '../../definition/production.js';
import type { RunRecords } from '../../state/current-run.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { clusterPrefix, type SshPools } from '../engine/open-cluster.js';
import type { PlannedChange } from '../terraform/messages.js';
import type { TerraformSettings, TerraformSignals } from '../terraform/settings.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import type { OperationScope } from '../../state/with-operation.js';
import { readStackState, stateKeyOf, type StackState } from './stack-state.js';
import type { ChosenImage } from './choose-image.js';
import type { InstanceTypeFacts } from './instance-type.js';
import { type ClusterId, type ClusterStores, type SecretStores, secretStores } from './cluster-stores.js';
import type { TimeLimit } from '../../rollout/time-limit.js';
import type { Runner } from '../../rollout/managed-cluster.js';
import type { Reporter, CommandProcess } from '../../messages/command-process.js';

/** An observation of the stack or the nodes, reported as it is made. */
type Sight =
  | { readonly kind: 'stack'; readonly state: StackState | null }
  | { readonly kind: 'nodes'; readonly seen: Observation };

/** One cluster in one environment and cloud: enough to read its records and resources, and to report on them. */
export interface AccountSession extends Reporter {
  readonly config: Config;
  readonly release: DesiredDeployment;
  /** Both recorded definitions. After an abort, Terraform has applied another one than `release`. */
  readonly recorded?: readonly DesiredDeployment[] | undefined;
  /** Whether the environment's definition requires a rehearsal, which makes it production. */
  readonly requireRehearsal?: boolean;
  /** Where the definition's environments are. Absent for a ready-made release. */
  readonly places?: Places | undefined;
  /** The age at which the definition's newest backup is overdue, such as `26h`. Absent if there is no limit. */
  readonly maxBackupAge?: string | undefined;
  readonly cloud: CloudAccess;
  readonly clients: Clients;
  /** The twelve-digit id of the AWS account that the credentials belong to. */
  readonly account?: string;
  readonly stateBucket: string;
  readonly lifetime: Lifetime;
  /** Cache of journal entries. Entries are immutable, so only newer ones are fetched. Omit to read all. */
  readonly entries?: Map<string, readonly Entry[]>;
  /** Folder of this environment on this machine: logs, Terraform's working files, snapshots. */
  readonly folder: string;
  /** Called with every observation of the cluster, for reports. */
  readonly onObservation?: (sight: Sight) => void;
}

/** A session that can also reach the cluster's members. */
export interface MemberSession extends AccountSession, CommandProcess {
  /** Resolves the SSH credentials. Lazy, because it queries the SSH agent and EC2. */
  readonly login: () => Promise<SshAuth>;
  /** SSH sessions shared by the whole command. If omitted, each opened cluster has its own. */
  readonly sshPools?: SshPools | undefined;
  /** Set if the command must not wait long for members. */
  readonly timeLimit?: TimeLimit;
  /** The names of the state that the operator has accepted to lose, with `--accept-loss`. */
  readonly acceptedLosses?: readonly string[] | undefined;
}

/** A session that can also plan changes, with the operator's options for a run. */
export interface ClusterSession extends MemberSession {
  /** The `checks` setting of `moult.config.ts` (hooks, alarms, approval and maintenance windows), not yet validated. */
  readonly checks?: unknown;
  /** The rollback to run when an alarm fires, instead of the release's default one. It receives the upgrade's session. */
  readonly rollBack?: (session: ClusterSession) => Promise<void>;
  /** Set if a restore creates the cluster, whose version and size must then fit the backup. */
  readonly isRestoreTarget?: true;
  /** The source address that AWS sees for SSH from this machine or its bastion. Resolved once, on first use. */
  readonly findSourceAddress: () => Promise<string>;
  /** Overrides the image in Terraform's launch template for this command only. Unlike `--image-id`, it is not remembered for later commands. */
  readonly image?: ChosenImage;
  /** Looks up an instance type in EC2. Omit to skip the lookup. */
  readonly describeInstanceType?: (name: string) => Promise<InstanceTypeFacts>;
  /** Called with every event of a run. */
  readonly onEvent?: (event: RunEvent) => void;
  /** Called with the changes of each Terraform plan once it is applied; an empty list if the plan had none. */
  readonly onApplied?: (changes: readonly PlannedChange[]) => void;
  /** Called with the times of each Terraform process, once it has exited. */
  readonly onTerraformCall?: TerraformSettings['onCall'];
  /** `tried` writes a test key to measure availability while nodes are replaced. Default: no test writes. */
  readonly writes?: 'tried' | 'left';
  /** The names of the data that may be unavailable while a node is stopped. */
  readonly acceptedDowntime?: readonly string[] | undefined;
  /** Whether each run ends with a report in `folder`. Default: `off`. */
  readonly report?: 'on' | 'off';
}

/** The session of an admitted command. Only this can take the lease, under which the command is admitted again. */
export interface CommandSession extends ClusterSession {
  readonly operations: OperationScope;
}

/** A session that holds the cluster's lease. */
export interface LeasedSession {
  /** A session whose AWS clients send no request once the lease is lost. */
  readonly session: CommandSession;
  readonly signals: TerraformSignals;
  /** Rejects if the lease was lost. Call it before work that does not use the AWS clients, such as SSH. */
  readonly still: () => Promise<void>;
}

/** The cluster that a command works on. */
export function clusterId({ config, release }: Pick<ClusterSession, 'config' | 'release'>): ClusterId {
  return { environment: config.environment, cluster: config.cluster ?? release.service.name };
}

/** Whether the cluster is in production. */
export function isProductionSession({ config, requireRehearsal }: AccountSession): boolean {
  return isProduction({ environment: config.environment, requireRehearsal });
}

/** How messages refer to a cluster: `prod/orders`, or `prod` if it was given no name. */
export function clusterLabel({ environment, cluster }: Pick<Config, 'environment' | 'cluster'>): string {
  return cluster === undefined ? environment : `${environment}/${cluster}`;
}

/** Where Terraform keeps the state of the cluster's stack. */
export function stateLocation(session: Pick<ClusterSession, 'config' | 'release' | 'stateBucket'>): {
  readonly bucket: string;
  readonly key: string;
} {
  return { bucket: session.stateBucket, key: stateKeyOf(clusterId(session)) };
}

/** Reads the stack's Terraform state. Null if there is none. Throws an Error that names the object if it is corrupt. */
export async function readCurrentStackState(
  session: Pick<ClusterSession, 'clients' | 'config' | 'onObservation' | 'release' | 'stateBucket'>,
): Promise<StackState | null> {
  const state = await readStackState(session.clients.s3, stateLocation(session));
  session.onObservation?.({ kind: 'stack', state });
  return state;
}

/** The S3 location of the cluster's journals, lease and other records, apart from Terraform's state. */
export function recordsLocation(session: Pick<ClusterSession, 'config' | 'release' | 'stateBucket'>): {
  readonly bucket: string;
  readonly prefix: string;
} {
  return { bucket: session.stateBucket, prefix: clusterPrefix(clusterId(session)) };
}

/** The location of the cluster's runs. */
export function recordsOf(session: AccountSession): RunRecords {
  return { s3: session.clients.s3, place: recordsLocation(session), entries: session.entries };
}

type SecretsAccess = Pick<ClusterSession, 'clients' | 'config' | 'lifetime' | 'release'>;

/** The cluster's SSM folders. */
export function secretsOf(session: SecretsAccess): SecretStores {
  const { clients, lifetime } = session;
  const expires = lifetime.kind === 'throwaway' ? lifetime.expires : null;
  return secretStores(clients.ssm, clusterId(session), expires, session.release.stack?.tags);
}

/** Returns the clients and locations for the cluster's EC2 resources, S3 records and SSM secrets. */
export function storesOf(session: AccountSession): ClusterStores {
  const ec2 = session.clients.ec2Reads;
  return { id: clusterId(session), ec2, records: recordsOf(session), secrets: secretsOf(session) };
}

/** Extracts the `Runner` from a session: the process's identity, output and options for executing a run. */
export function runnerOf(session: MemberSession & Partial<ClusterSession>): Runner {
  const { holder, say, hints, interrupts, now, writes, report = 'off', onEvent, frontend } = session;
  const writeProbe = writes === 'tried' ? 'on' : 'off';
  const { roleNames } = session.release.service;
  const runner: Runner = {
    holder,
    say,
    hints,
    roleNames,
    interrupts,
    now,
    writeProbe,
    report,
    settings: session.config.settings,
    acceptedLosses: session.acceptedLosses,
    acceptedDowntime: session.acceptedDowntime,
    onEvent,
    frontend,
  };
  if (session.checks === undefined) return runner;
  const caller = async (): Promise<string> => (await readCallerIdentity(session.clients.sts)).arn;
  const { checks: given, cloud } = session;
  return {
    ...runner,
    checks: { given, holder, caller, subject: clusterId(session), client: cloud.client, frontend },
  };
}
