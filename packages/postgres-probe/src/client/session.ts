import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { aboutToSend, type CallOptions, withinDeadline } from '@moult/member-probe';
import type { MemberRequest, Dial, Tls } from '@moult/member-probe/internal';
import { Client, type ClientConfig, DatabaseError } from 'pg';
import { type Connection, disconnect, idleConnectionsOf } from './idle-connections.js';
import { PostgresRefused } from './refusal.js';

/** The address and credentials of a member's PostgreSQL. */
export interface DatabaseAccess {
  /** The host name, which the certificate must match even if `dial` makes the connection. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** Omit if the server requires no password. */
  readonly password?: string;
  /** The database whose schema `moult` holds the probe's writes. */
  readonly database: string;
  /** Settings for the login, as `-c NAME=VALUE`. They override those of the database from the first moment. */
  readonly options?: string;
  /** Opens the connection to PostgreSQL. Default: TCP to `host` and `port`. */
  readonly dial?: Dial;
  /** Omit to connect without TLS. */
  readonly tls?: Tls;
}

/** A connection to PostgreSQL, for the duration of one call. */
export interface Session {
  /** Runs a statement and returns its rows as objects keyed by column. */
  readonly query: (text: string, values?: readonly unknown[]) => Promise<readonly unknown[]>;
}

/** The deadline of a session, and its description for error messages. */
export interface SessionOptions extends CallOptions {
  readonly asked: MemberRequest;
  readonly deadlineMs: number;
  /** `yes` lets the session use and leave an open connection. Only for work that changes no setting of its session. */
  readonly shared?: 'yes';
}

/**
 * Runs `work` on a connection that nothing else uses meanwhile, within the deadline. A shared one is kept for a later call, because a
 * login takes six round trips. PostgreSQL's own errors become `PostgresRefused`.
 */
export function runInSession<T>(
  access: DatabaseAccess,
  options: SessionOptions,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const { asked } = options;
  const idle = options.shared === 'yes' ? idleConnectionsOf(access) : undefined;
  return withinDeadline(asked, options, async (signal) => {
    const kept = idle?.take();
    const connection = kept ?? (await openConnection(access, asked, signal));
    const { client, stream } = connection;
    const giveUp = (): void => {
      stream.destroy();
      // The other connections to a member that hangs would each use up a deadline too.
      idle?.closeAll();
    };
    signal.addEventListener('abort', giveUp, { once: true });
    let isSound = false;
    try {
      signal.throwIfAborted();
      if (kept === undefined) await client.connect().catch(refusalIn(asked));
      const query: Session['query'] = async (text, values = []) => {
        aboutToSend(options);
        return (await client.query<object>(text, [...values]).catch(refusalIn(asked))).rows;
      };
      const result = await work({ query });
      isSound = !signal.aborted;
      return result;
    } finally {
      signal.removeEventListener('abort', giveUp);
      if (isSound && idle !== undefined) idle.keep(connection);
      else disconnect(connection);
    }
  });
}

async function openConnection(
  access: DatabaseAccess,
  asked: MemberRequest,
  signal: AbortSignal,
): Promise<Connection> {
  const stream = access.dial === undefined ? new Socket() : connected(await access.dial(signal));
  const connection = { client: new Client(configOf(access, asked, stream)), stream, isBroken: false };
  const markBroken = (): void => void (connection.isBroken = true);
  // A pending query receives the error itself. Without a listener, the error would crash the process.
  connection.client.on('error', markBroken).on('end', markBroken);
  return connection;
}

function refusalIn(asked: MemberRequest): (error: unknown) => never {
  return (error) => {
    if (error instanceof DatabaseError) throw new PostgresRefused(asked, error.code ?? '', error.message);
    throw error;
  };
}

function configOf(
  { host, port, user, password, database, options, tls }: DatabaseAccess,
  asked: MemberRequest,
  stream: Duplex,
): ClientConfig {
  return {
    host,
    port,
    user,
    database,
    options,
    application_name: 'postgres-probe',
    stream: () => stream,
    ssl: tls ?? false,
    // The password is given as a function, because `pg` would otherwise look up a missing one in the environment and in ~/.pgpass.
    password: () => {
      if (password !== undefined) return password;
      throw new PostgresRefused(asked, '28P01', 'it asks for a password, and none was given');
    },
  };
}

/** Makes an open stream look like a new socket, because `pg` calls `connect` and waits for the event. */
function connected(stream: Duplex): Duplex {
  const same = (): Duplex => stream;
  const connect = (): Duplex => {
    setImmediate(() => stream.emit('connect'));
    return stream;
  };
  return Object.assign(stream, { connect, setNoDelay: same, setKeepAlive: same, ref: same, unref: same });
}
