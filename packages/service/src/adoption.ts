import type { ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type { ClientSettings, RequestLimits } from './client.js';
import type { ClusterConnection } from './connection.js';
import type { Reason } from './reason.js';

/** Identifies a server among the processes of a machine. Clients and agents have no database open. */
export interface ServerPattern {
  /** Part of the process name, which Linux truncates to 15 characters. With the `openFile` `.`, the whole name. */
  readonly process: string;
  /** A glob, relative to the data directory, of a file that a server keeps open. `.`: the data directory is its working directory. */
  readonly openFile: string;
  /** Prefix of the server's environment variables, whose values may name files that it needs. */
  readonly environmentPrefix?: string;
}

/** Where a member's API listens, as seen from its own machine. */
export interface MemberApi {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
  /** The name in its certificate. Defaults to `host`. */
  readonly name?: string;
}

/** The environment variables that hold the operator's token or password, in order of precedence. */
export interface LoginVariables {
  readonly value: string;
  readonly file: string;
  /** Names an SSM parameter. */
  readonly parameter: string;
  /** Holds `NAME` or `NAME:PASSWORD`. Omit if the service uses tokens. */
  readonly user?: string;
  /** The service's term for the credential: `token (ACL)`. */
  readonly term: string;
  /** Shown when a member denies access. */
  readonly advice: string;
}

/** The state of the members. The leader has the role `leader`. */
export interface ClusterHealth {
  readonly members: readonly { readonly name: string; readonly version: string; readonly role: string }[];
  /** Sentences without a full stop. Any of them prevents the adoption. */
  readonly problems: readonly string[];
}

/** A port on which a member presents a certificate. */
export interface CertificatePort {
  readonly host: string;
  readonly port: number;
  /** Bytes to send before the TLS handshake. */
  readonly opening?: Uint8Array;
}

/** A command that damages an existing member if user data runs it again on a new root volume. */
export interface UserDataHazard {
  /** Matches one line. */
  readonly pattern: RegExp;
  /** Completes a message that begins with "user data". */
  readonly says: string;
}

/**
 * The capability to upgrade clusters that Moult did not create. Every connection has the property `adopted`. When a member denies access,
 * reject with an error whose property `heard` is `no-rights`.
 */
export interface AdoptionSupport {
  readonly server: ServerPattern;
  /** The API is searched on all ports of the server's unit: `usual` ones first, `others` never. */
  readonly ports: { readonly usual: readonly number[]; readonly others: readonly number[] };
  /** Resolves if the API responds. It is called without credentials. */
  ping(connection: ClusterConnection, node: string, limits: RequestLimits): Promise<unknown>;
  /** The member's own name, which becomes the name of its node. */
  memberName(connection: ClusterConnection, node: string): Promise<string>;
  health(connection: ClusterConnection): Promise<ClusterHealth>;

  /** The environment variables with the paths of the operator's CA certificate, client certificate and key. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
  readonly login?: LoginVariables;
  /** Further secrets for `connection.secrets()`, by name. Each is read from its environment variable, or from the file in `VARIABLE_FILE`. */
  readonly secrets?: Readonly<Record<string, string>>;
  /**
   * Other servers that may run on a member's machine in a unit of their own, such as Sentinel. They stop after the member and start before it.
   * A companion's database must be on the node's data volume. One with the `openFile` `.` has none: its state is in its configuration files
   * and the member's, which are carried over to each new root volume. A machine without a `required` one is refused.
   */
  readonly companions?: readonly (ServerPattern & { readonly required?: true })[];
  /** Explains an error of `memberName` that has a known remedy. `configuration` lists the server's configuration files. */
  explain?(
    error: unknown,
    configuration: readonly string[],
  ): { readonly reason: Reason; readonly says: string; readonly next: string } | undefined;
  /** Reads a key that need not exist, to detect anonymous access. */
  read?(connection: ClusterConnection, node: string, key: string): Promise<unknown>;
  /** The ports besides the API's whose certificates are checked for expiry. */
  certificatePorts?(
    connection: ClusterConnection,
    node: { readonly name: string; readonly address: string; readonly api: MemberApi },
  ): Promise<readonly CertificatePort[]>;
  /** The words of the command that removes a server from its cluster. A unit whose `ExecStop` contains them is refused. */
  readonly leaveCommand?: readonly string[];
  readonly userDataHazards?: readonly UserDataHazard[];
  /** For `connect`, with the capability `client`: the variables that point the command line at the tunnels' `urls`. */
  clientVariables?(urls: readonly string[], api: MemberApi): ClientSettings['variables'];
  /** Replaces the definition's `rules` if the service's defaults differ from the settings in Moult's images. */
  rules?(seen: ServiceSeen, version: string): ServiceRules;
}
