import type { ServiceRules } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClientSettings, RequestLimits } from './client.js';
import type { ClusterConnection } from './connection.js';
import type { MemberReplacement } from './member-replacement.js';
import type { Reason } from './reason.js';
import type { AdoptedWorkload } from './workload.js';

/** Identifies the server process by its name and an open data file, which distinguishes it from clients and agents. */
export interface ServerPattern {
  /** A substring of the process name, which Linux truncates to 15 characters. If `openFile` is `.`, it must be the whole name. */
  readonly process: string;
  /**
   * A glob, relative to the data directory, of a file that the server keeps open. Use `.` if the data directory is the server's working
   * directory instead.
   */
  readonly openFile: string;
  /** Prefix of the server's environment variables, whose values may name files that it needs. */
  readonly environmentPrefix?: string;
  /** Further files or directories that it needs. A relative path is looked up in each directory on its command line. */
  readonly files?: readonly string[];
}

/** Where a member's API listens, as seen from its own machine. */
export interface MemberApi {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
  /** The host name to verify the member's certificate against. Defaults to `host`. */
  readonly name?: string;
}

/** The environment variables that hold the operator's token or password, in order of precedence. */
export interface LoginVariables {
  readonly value: string;
  readonly file: string;
  /** The variable that names an SSM parameter with the token or password. */
  readonly parameter: string;
  /** The variable that holds the user, as `NAME` or `NAME:PASSWORD`. Omit if the service uses tokens. */
  readonly user?: string;
  /** The service's word for the credential in messages, such as `token (ACL)`. */
  readonly term: string;
  /** The advice to print when a member denies access. */
  readonly advice: string;
}

/** The state of the members. The leader has the role `leader`. */
export interface ClusterHealth {
  readonly members: readonly { readonly name: string; readonly version: string; readonly role: string }[];
  /** The cluster's health problems, as sentences without a full stop. Any of them prevents the adoption. */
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
  /** Matches a line of user data that runs the command. */
  readonly pattern: RegExp;
  /** The damage that the command does, phrased to complete a message that begins with "user data". */
  readonly says: string;
}

/**
 * The capability to upgrade clusters that Moult did not create. The connections passed to its methods always have `adopted` set. When a
 * member denies access, a method must reject with an error whose property `heard` is `no-rights`.
 */
export interface AdoptionSupport {
  readonly server: ServerPattern;
  /** Guides the search for the API among the ports that the server listens on: `usual` ports are tried first, and `others` are skipped. */
  readonly ports: {
    readonly usual: readonly number[];
    readonly others: readonly number[];
    /** Set if `others` is not known, so that no request may go to any port but the usual ones. */
    readonly onlyUsual?: true;
  };
  /** Resolves if the member's API responds. It is called without credentials. */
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
   * Other servers that may run on a member's machine in their own systemd unit, such as Sentinel. They stop after the member and start
   * before it. A companion's database must be on the node's data volume. A companion whose `openFile` is `.` has no database: its state is
   * in configuration files, which are carried over to each new root volume. A machine that lacks a `required` companion is refused.
   */
  readonly companions?: readonly (ServerPattern & { readonly required?: true })[];
  /** Explains an error of `memberName` that has a known remedy. `configuration` lists the server's configuration files. */
  explain?(
    error: unknown,
    configuration: readonly string[],
  ): { readonly reason: Reason; readonly says: string; readonly next: string } | undefined;
  /** Reads a key that need not exist, to detect anonymous access. */
  read?(connection: ClusterConnection, node: string, key: string): Promise<unknown>;
  /** Loads the clients of `--verify-writes`, which is refused without them. */
  readonly workload?: () => Promise<AdoptedWorkload>;
  /** The ports besides the API's whose certificates are checked for expiry. */
  certificatePorts?(
    connection: ClusterConnection,
    node: { readonly name: string; readonly address: string; readonly api: MemberApi },
  ): Promise<readonly CertificatePort[]>;
  /** The words of the command that removes a server from its cluster. A unit whose `ExecStop` contains them is refused. */
  readonly leaveCommand?: readonly string[];
  readonly userDataHazards?: readonly UserDataHazard[];
  /** Omit if the members cannot be replaced through an Auto Scaling group. */
  readonly replacement?: MemberReplacement;
  /**
   * Returns the environment variables that point the service's CLI at the tunnels' `urls`. `connect` needs it, along with the capability
   * `client`.
   */
  clientVariables?(urls: readonly string[], api: MemberApi): ClientSettings['variables'];
  /** Replaces `ServiceDefinition.rules` for adopted clusters, if the service's default settings differ from those in Moult's images. */
  rules?(seen: ObservedService, version: string): ServiceRules;
}
