import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterSettingsSupport } from './cluster-settings.js';
import type { ClusterLayout, SecretStore } from './cluster.js';
import type { ClusterConnection } from './connection.js';
import type { UnitDiagnostics } from './diagnostics.js';
import type { DataLimits } from './data-limits.js';
import type { LoginSupport } from './logins.js';
import type { CertificateSupport, PasswordRotation } from './rotation.js';

/** A port that is opened in the cluster's security group. */
export interface Port {
  /** Names the firewall rule: `rpc`. */
  readonly name: string;
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}

/** A port that applications connect to. */
export interface ClientPort extends Port {
  /** `both`: the port is also opened on the clients, because members and other clients connect to them, as in a gossip protocol. */
  readonly ways?: 'both';
}

/** The input for creating the secrets that only operators may read. */
export interface OperatorSecretsInput {
  /** The store for secrets that only operators may read. */
  readonly operators: SecretStore;
  /** `tokens`: a new cluster requires authentication. An existing cluster keeps its setting. */
  readonly access: 'tokens' | 'open';
  /** Whether instances exist that use the stored secrets. Default: `running`. */
  readonly machines?: 'none' | 'running';
}

/** The value of a shared secret according to the members, or why they did not reveal it. */
export type SharedSecretAnswer =
  | { readonly kind: 'told'; readonly value: string }
  | { readonly kind: 'not-told'; readonly because: string };

/** A secret that all members share and that Moult can read back from them. */
export interface SharedSecret {
  readonly name: string;
  ask(connection: ClusterConnection): Promise<SharedSecretAnswer>;
  /** The command that prints the secret on a node, for an operator to run by hand. */
  readonly byHand: string;
}

/** A security feature that a cluster may use and an older image may lack. */
export type SecurityFeature = 'authentication' | 'rpc-tls';

/** A protection that a new cluster has, and that the operators of an older one switch on by storing a secret of its nodes. */
interface NodeProtection {
  /** A shell command that succeeds on a node whose cluster has chosen for or against it. */
  readonly test: string;
  /** Completes the sentence "On these nodes, …". */
  readonly risk: string;
  /** Begins the sentence that says when it is safe to switch on. */
  readonly condition: string;
  readonly secret: { readonly name: string; readonly value: string };
}

/** A protection that is stored in a cluster's data, such as an ACL, so that no new image adds it to an older cluster. */
export interface DataProtection {
  /** Completes the sentence "In this cluster, …". */
  readonly risk: string;
  /** The command that adds it: a shell command for the login user of any one node, or one of Moult's. */
  readonly command: string | { readonly name: string; readonly args: string };
  /** Queries the member of a healthy node. Rejects if the node is unreachable. */
  check(connection: ClusterConnection, node: string): Promise<'missing' | 'present' | 'unknown'>;
}

/** The capability to create clusters, from images that have the systemd units and boot test that Moult requires. */
export interface Provisioning {
  /** How to find causes in the logs of a node's units. If omitted, the service's first error is quoted, but not classified. */
  readonly diagnostics?: readonly UnitDiagnostics[];
  /** Sentences for every plan, about protections that the service's clusters lack. */
  readonly warnings?: readonly string[];
  /** Set if every node votes in a quorum although the service has no leader for its data. */
  readonly allNodesVote?: boolean;
  /** The SSH user of the images. */
  readonly loginUser: string;
  /** Ports that members use among themselves. Moult itself connects through SSH. */
  readonly peerPorts: readonly Port[];
  /** Ports that applications connect to. Omit if the service has no network clients. */
  readonly clientPorts?: readonly ClientPort[];
  /** The AWS APIs that an instance calls when it boots. Default: EC2 and SSM. */
  readonly awsCalls?: readonly ('ec2' | 'ssm')[];
  /** Instance tags that the image reads. */
  instanceTags(cluster: ClusterLayout): Readonly<Record<string, string>>;
  /**
   * Creates the missing secrets before instances start. `now` is in milliseconds since the epoch. `restricted` is absent during a rotation,
   * and if the caller may not read operator-only secrets.
   */
  ensureSecrets(
    secrets: SecretStore,
    cluster: ClusterLayout,
    now: number,
    restricted?: OperatorSecretsInput,
  ): Promise<void>;
  /**
   * Joins the started members of a new cluster, if they cannot do that themselves. It is repeated during the creation until it resolves, and
   * must change nothing in a cluster that has been initialized.
   */
  initialize?(connection: ClusterConnection, cluster: ClusterLayout): Promise<void>;
  /** The nodes' secrets that the driver needs. */
  readonly operatorSecrets: readonly string[];
  /** Further secrets of the nodes, which the driver gets if they exist. */
  readonly optionalSecrets?: readonly string[];
  /** The operator-only secrets that the driver needs if members require authentication. */
  readonly operatorOnlySecrets?: readonly string[];
  /**
   * A secret that all members share, such as a gossip key. If the stored value is lost or wrong while members run, it is restored from them
   * and never regenerated.
   */
  readonly sharedSecret?: SharedSecret;
  /**
   * The security features, such as authentication, that the cluster uses and this definition's images lack. Rejects if the secret that
   * records a feature is lost.
   */
  missingFeatures?(secrets: SecretStore, operators?: SecretStore): Promise<readonly SecurityFeature[]>;
  /** `status` names those that a node lacks. */
  readonly protections?: readonly NodeProtection[];
  /** `status` names those that the cluster lacks. */
  readonly dataProtections?: readonly DataProtection[];
  /** Omit if no setting limits the size of the data. */
  readonly limits?: DataLimits;
  /** Omit if a definition cannot have `clusterSettings`. */
  readonly clusterSettings?: ClusterSettingsSupport;
  /** Set if only an image with the tag `moult:conversion=with-standby` may begin a data conversion. */
  readonly convertsWithStandby?: true;
  /** The warnings of a plan for an image with the tag `moult:writes=synced`, if that is a change for these members. Pure. */
  describeSyncedWrites?(seen: ObservedService): readonly string[];
  /** Lets `renew-certificates` replace expired certificates. */
  readonly certificates?: CertificateSupport;
  /** For `renew-certificates --passwords`. Omit if `access.renewPasswords` rotates them. */
  readonly passwords?: PasswordRotation;
  /** Lets `status`, runs and backups test the stored logins, and `renew-certificates --reset-logins` reset them. */
  readonly logins?: LoginSupport;
  /** A command that shows the cluster's state on a node, and its form if members require authentication. */
  readonly inspectCommand: { readonly anonymous: string; readonly authenticated?: string };
}
