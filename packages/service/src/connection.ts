import type { Duplex } from 'node:stream';

/** Opens a new connection to one port of one node. */
export type Dial = (() => Promise<Duplex>) & {
  /** Set if this same function is returned for as long as it leads to the same instance, so that clients may keep its connections open. */
  readonly isStable?: true;
};

/** The inputs of a member's deadline. */
export interface MemberTiming {
  /** Returns the measured round trip to the members (ms). Omit if they are close. */
  readonly roundTripMs?: () => number;
  /** The user's setting for the deadline of one query (ms), without the round trips. Omit for the service's default. */
  readonly memberMs?: number | undefined;
  /** Returns the time (ms) that is added to each deadline while an observation is repeated after a failure. */
  readonly extraMs?: () => number;
  /** Returns the time (ms) that is left for all queries of a command. Omit if it has no limit. */
  readonly remainingMs?: () => number;
}

/** PEM texts: the CA that verifies members, and the operator's client certificate and key. */
export interface ClientTls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** The API of one member of an adopted cluster. */
export interface MemberEndpoint {
  /** The API's address. `host` is only the name to verify the certificate against; connections must use `dial`. */
  readonly address: { readonly scheme: 'http' | 'https'; readonly host: string; readonly port: number };
  readonly dial: Dial;
  /** The TLS certificates; present if the scheme is `https`. */
  readonly tls?: ClientTls;
}

/** The endpoints and credentials of an adopted cluster, which its owner has chosen. */
export interface AdoptedConnection {
  endpoint(node: string): Promise<MemberEndpoint>;
  /** The systemd unit of each node's member, without `.service`. */
  readonly units?: ReadonlyMap<string, string>;
  /** The user of each member whose unit starts as root and then drops its privileges. */
  readonly users?: ReadonlyMap<string, string>;
  /** The private IP address of each node's instance. */
  readonly addresses?: ReadonlyMap<string, string>;
  /** The operator's token, or user and password. Never log or store it. */
  readonly login?: { readonly user?: string; readonly secret: string };
}

/** A script for `sh`, which runs as root on a node. */
export interface NodeScript {
  /** The script's text. It is sent on standard input, so it may contain secrets. */
  readonly text: string;
  /** The script's arguments (`$1`, `$2` and so on). They are visible in the node's process list. */
  readonly arguments?: readonly string[];
  readonly deadlineMs: number;
  /** Receives the standard output instead of the result, at its own pace. The deadline then limits only the time without output. */
  readonly onOutput?: (bytes: Uint8Array) => Promise<void>;
}

/** The exit code of a script, and the last 64 KiB of each output. */
export interface ScriptResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Connects a service's clients to the members of a cluster. */
export interface ClusterConnection extends MemberTiming {
  readonly nodes: readonly string[];
  /** The service address of each node, in a cluster that Moult has created. */
  readonly serviceAddresses?: ReadonlyMap<string, string>;
  /** Tunnels through SSH to a port on the loopback interface of the node's current instance. */
  forward(node: string, port: number): Promise<Dial>;
  /**
   * Runs a script as root on a node. Rejects if the script did not exit, in which case it may still be running. Absent if the members do
   * not run on machines of their own.
   */
  readonly run?: (node: string, script: NodeScript) => Promise<ScriptResult>;
  /** Returns the secrets that the driver needs, as listed in `Provisioning.operatorSecrets`. They are read once; never log or store them. */
  secrets(): Promise<ReadonlyMap<string, string>>;
  /** Makes `secrets` read them again, after a restore has changed them. */
  readonly forgetSecrets?: () => void;
  /** The existing secrets among `Provisioning.operatorOnlySecrets`, read once. Absent if members need no authentication. */
  operatorOnly?(): Promise<ReadonlyMap<string, string>>;
  /** The members' endpoints and credentials, present only for an adopted cluster, which has no secrets in Moult's store. */
  readonly adopted?: AdoptedConnection;
  /** Returns the current time, in milliseconds since the epoch. */
  readonly now: () => number;
}
