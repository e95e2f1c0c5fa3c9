import type { Clients, SshAuth, ClusterSecrets } from '@moult/aws';
import type { Lifetime } from '@moult/cluster-stack';
import type { Entry, Observation, RunEvent } from '@moult/rolling-upgrade';
import type { Config } from '../../config/config.js';
import type { Interrupts } from '../../program/interrupts.js';
import type { RunRecords } from '../../rollout/current-run.js';
import type { CommandHints } from '../../render/command-hints.js';
import type { ClusterRelease } from '../release/cluster-release.js';
import { clusterPrefix, type SshPools } from '../engine/open-cluster.js';
import type { PlannedChange } from '../terraform/messages.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import { readStackState, type StackState } from './stack-state.js';
import type { TypeSeen } from './instance-type.js';
import { type ClusterId, type ClusterStores, type SecretStores, secretStores } from './cluster-stores.js';
import type { Runner } from '../../rollout/managed-cluster.js';

/** What a command saw of its cluster, at the moment at which it is told. */
type Sight =
  | { readonly kind: 'stack'; readonly state: StackState | null }
  | { readonly kind: 'nodes'; readonly seen: Observation };

/** Where a command works: one cluster of one environment on one cloud, and who is at work. */
export interface ClusterSession {
  readonly config: Config;
  readonly release: ClusterRelease;
  readonly cloud: CloudAccess;
  readonly clients: Clients;
  /** Twelve digits: the account of the credentials. */
  readonly account?: string;
  readonly stateBucket: string;
  readonly lifetime: Lifetime;
  /** How to log in; asked for only by commands that need it, because it asks an agent and EC2. */
  readonly login: () => Promise<SshAuth>;
  /** With which address AWS sees SSH from this machine, or what it goes by; asked once, when it is first wanted. */
  readonly seenAs: () => Promise<string>;
  /** SSH sessions to the machines, shared by everything that is done here. Absent: whatever opens the cluster has its own. */
  readonly sshPools?: SshPools | undefined;
  /** Entries of journals that were read already: none is ever changed, so only newer ones are asked for. Absent: all are read. */
  readonly entries?: Map<string, readonly Entry[]>;
  /** What EC2 says of an instance type; absent where nobody is to be asked. */
  readonly typeSeen?: (name: string) => Promise<TypeSeen>;
  /** Folder of this environment on this machine: logs, Terraform's working files, snapshots. */
  readonly folder: string;
  /** One line for an operator. */
  readonly say: (line: string) => void;
  /** Told everything that a run tells, for whoever wants more than lines. */
  readonly onEvent?: (event: RunEvent) => void;
  /** Told what is seen of the cluster, for whoever reports on it. */
  readonly onSeen?: (sight: Sight) => void;
  /** Called with the changes of each Terraform plan once it is applied; an empty list if the plan had none. */
  readonly onApplied?: (changes: readonly PlannedChange[]) => void;
  /** Whether writes are tried while nodes are replaced. Absent: they are not. */
  readonly writes?: 'tried' | 'left';
  /** Whether each run ends with a report in `folder`. Default: `off`. */
  readonly report?: 'on' | 'off';
  /** `here`: this very command renews the secrets of the cluster, and need not be told that it has not finished. */
  readonly renewal?: 'here';
  readonly interrupts: Interrupts;
  /** Names this very process: two runs never share it. */
  readonly holder: string;
  /** Writes down commands for a "next:". */
  readonly typed: CommandHints;
  readonly now: () => Date;
}

/** The cluster that a command works on. */
export function clusterId({ config, release }: Pick<ClusterSession, 'config' | 'release'>): ClusterId {
  return { environment: config.environment, cluster: config.cluster ?? release.service.name };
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
  const { environment, cluster } = clusterId(session);
  return { bucket: session.stateBucket, key: `terraform/${environment}/${cluster}` };
}

/** Reads what Terraform's state says of the stack now; null when there is none. Throws an Error that names it when it is damaged. */
export async function currentStackState(
  session: Pick<ClusterSession, 'clients' | 'config' | 'onSeen' | 'release' | 'stateBucket'>,
): Promise<StackState | null> {
  const state = await readStackState(session.clients.s3, stateLocation(session));
  session.onSeen?.({ kind: 'stack', state });
  return state;
}

/** Where everything else of the cluster lies. */
export function recordsLocation(session: Pick<ClusterSession, 'config' | 'release' | 'stateBucket'>): {
  readonly bucket: string;
  readonly prefix: string;
} {
  return { bucket: session.stateBucket, prefix: clusterPrefix(clusterId(session)) };
}

/** The location of the cluster's runs. */
export function recordsOf(session: ClusterSession): RunRecords {
  return { s3: session.clients.s3, place: recordsLocation(session), entries: session.entries };
}

type SecretsAccess = Pick<ClusterSession, 'clients' | 'config' | 'lifetime' | 'release'>;

/** The cluster's SSM folders. */
export function secretsOf(session: SecretsAccess): SecretStores {
  const { clients, lifetime } = session;
  const expires = lifetime.kind === 'throwaway' ? lifetime.expires : null;
  return secretStores(clients.ssm, clusterId(session), expires);
}

/** The secrets that only operators may read: signing keys, passwords, and the credentials issued to applications. */
export function operatorSecrets(session: SecretsAccess): ClusterSecrets {
  return secretsOf(session).operators;
}

/** The cluster's stores, with the session's clients. */
export function storesOf(session: ClusterSession): ClusterStores {
  const ec2 = session.clients.ec2Reads;
  return { id: clusterId(session), ec2, records: recordsOf(session), secrets: secretsOf(session) };
}

/** The runner of a session's command. */
export function runnerOf(session: ClusterSession): Runner {
  const { holder, say, typed: hints, interrupts, now, writes, report = 'off', onEvent } = session;
  const writeProbe = writes === 'tried' ? 'on' : 'off';
  return { holder, say, hints, interrupts, now, writeProbe, report, onEvent };
}
