import type { Duplex } from 'node:stream';
import type { HostKey } from './host-key.js';

/** SSH credentials: a private key in OpenSSH or PEM format, or the socket of an agent. */
export type SshAuth =
  | {
      readonly kind: 'key';
      readonly privateKey: string;
      /** The key's file, for commands that are suggested to the user. */
      readonly file?: string;
      /** Socket of an agent whose keys are offered when this one is refused. */
      readonly agent?: string;
    }
  | {
      readonly kind: 'agent';
      readonly socket: string;
      /** The key's file, for commands that are suggested to the user. */
      readonly file?: string;
      /** The key (`type base64`) to offer first, because a server disconnects after a few refused keys. */
      readonly first?: string;
    };

/** An SSH host, the credentials for it, and its pinned host keys. */
export interface SshTarget {
  /** Names the machine in messages, for instance its instance id. */
  readonly name: string;
  readonly host: string;
  /** The SSH port. Default: 22. */
  readonly port?: number;
  readonly user: string;
  readonly auth: SshAuth;
  /** Must not be empty: a host with unknown keys is never contacted. */
  readonly hostKeys: readonly HostKey[];
  /** Provides the connection, for example through a bastion. Resolves to null if this host is reached directly. */
  readonly through?: (to: {
    readonly host: string;
    readonly port: number;
    readonly user: string;
  }) => Promise<Duplex | null>;
  /** `never`: use only `through`. By default a direct connection is tried in parallel, and the first login wins. */
  readonly directly?: 'never';
  /** The maximum lifetime (ms) of connections from `through`. Default: unlimited. */
  readonly lastsMs?: number;
  /** How many connections the route carries at once. Omit if it has no limit. */
  readonly maxConnections?: number;
}

/** How a remote command ended. */
export type CommandExit =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'signalled'; readonly signal: string }
  | { readonly kind: 'deadline'; readonly afterMs: number }
  | { readonly kind: 'connection-lost' };

/** How a remote command ended, and the end of its output. */
export interface CommandResult {
  readonly ended: CommandExit;
  /** The last {@link ExecOptions.keepBytes} bytes, as UTF-8. */
  readonly stdout: string;
  readonly stderr: string;
}

/** How to run a remote command. */
export interface ExecOptions {
  /**
   * Milliseconds until the command's channel is closed and the outcome is `deadline`. They restart whenever the host accepts more input, and
   * the round trips to the host are added.
   */
  readonly deadlineMs: number;
  /** The command's standard input. Pass secrets here, never on the command line. */
  readonly input?: string | Uint8Array;
  readonly onOutput?: (chunk: { readonly stream: 'stdout' | 'stderr'; readonly text: string }) => void;
  readonly signal?: AbortSignal | undefined;
  /** How much of the end of the output is kept, in bytes. Default: 64 KiB each for standard output and standard error. */
  readonly keepBytes?: number;
}

/** The streams of an interactive or long-running command. */
export interface StreamOptions {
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
  readonly signal: AbortSignal;
}

/** One file to place on the machine. */
export interface UploadedFile {
  readonly path: string;
  readonly content: Uint8Array;
  /** Permission bits, e.g. 0o644. */
  readonly mode: number;
  /** `user:group`; default `root:root`. */
  readonly owner?: string;
}

/** A logged-in connection to one machine. Disposing it closes every channel. */
export interface SshSession extends AsyncDisposable {
  readonly target: SshTarget;
  exec(command: string, options: ExecOptions): Promise<CommandResult>;
  /** Runs a command, or else the login shell, without a deadline. */
  stream?(command: string | undefined, options: StreamOptions): Promise<CommandExit>;
  /** Opens a TCP stream from the host, for example to a service that listens on its loopback interface. */
  forward(host: string, port: number): Promise<Duplex>;
  /** The measured round trip to the host, in milliseconds. */
  roundTripMs?(): number;
  /** Resolves when either side has closed the connection. */
  readonly over?: Promise<void>;
}
