import type { Cluster, NextStep } from '@moult/operator/internal/api';
import type { Answer, ClientCredentials, Reason } from '@moult/service';

/** How a command has ended. */
export interface CommandEnd {
  readonly step: NextStep;
  readonly exitCode: number;
  readonly reasons: readonly Reason[];
  /** The message of a failure. */
  readonly message: string | null;
  readonly next: NextStep | null;
  /** Every line that it has printed. */
  readonly said: readonly string[];
  /** The lines that preceded its confirmation prompt. Empty if it had none. */
  readonly announced: readonly string[];
}

/** The commands of the drill's cluster. */
export interface DrillOperator extends Pick<Cluster, 'listAccess' | 'listBackups' | 'outputs' | 'status'> {
  /** Spells a command on this cluster as Moult's own advice does. */
  readonly formatStep: (command: string, args?: string) => NextStep;
  /** Runs a command as it is spelled, and answers its prompt with yes. Rejects only after an interrupt. */
  readonly run: (step: NextStep) => Promise<CommandEnd>;
  /** Runs `access issue` with these options, and returns its files. Without options, it grants the drill's keys. */
  readonly issueAccess: (application: string, options?: readonly string[]) => Promise<ClientCredentials>;
  /** Whether the published CAs still have a key of these CA certificates (PEM). */
  readonly publishesAuthority: (certificates: string) => Promise<boolean>;
  /** Reads the stored secrets of the cluster, by name. */
  readonly readSecrets: () => Promise<ReadonlyMap<string, string>>;
}

/** The faults of the story. Each resolves once it has taken effect. */
export interface DrillFaults {
  /** Null for a service without a leader. */
  readonly findLeader: () => Promise<string | null>;
  readonly terminate: (node: string) => Promise<void>;
  readonly cutPower: (node: string) => Promise<void>;
  readonly damageData: (nodes: readonly string[]) => Promise<void>;
}

/** The long-lived client of the drill's application. */
export interface ApplicationClient extends AsyncDisposable {
  readonly put: (key: string, signal: AbortSignal) => Promise<Answer<null>>;
  /** Absent if the workload cannot delete. */
  readonly delete?: ((key: string, signal: AbortSignal) => Promise<Answer<null>>) | undefined;
  /** Says what the client has reported beside its answers. Omit if those have the cause of a failure. */
  readonly describe?: () => string;
}

/** The keys that each replica holds. */
export interface ReplicaCopies {
  /** How many of the replicas must hold each key. */
  readonly factor: number;
  readonly keysByReplica: ReadonlyMap<string, ReadonlySet<string>>;
}

/** The view of the cluster from an application's machine. `files` are those of `access issue`. */
export interface DrillClients {
  /** The prefix of the keys that the issued logins may write. */
  readonly prefix: string;
  /** The parts of the checks that these clients cannot make. */
  readonly omissions: readonly { readonly name: string; readonly because: string }[];
  readonly connect: (files: ClientCredentials) => Promise<ApplicationClient>;
  /** Writes one key on new connections: through each member, or once if the client chooses the member. */
  readonly tryLogin: (files: ClientCredentials, key: string) => Promise<readonly Answer<null>[]>;
  /** Finds out which of these keys each replica has in its own data. Rejects if a replica cannot be read. */
  readonly readCopies: (files: ClientCredentials, keys: readonly string[]) => Promise<ReplicaCopies>;
}
