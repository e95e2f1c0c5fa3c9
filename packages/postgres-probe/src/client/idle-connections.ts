import type { Duplex } from 'node:stream';
import type { Dial } from '@moult/member-probe/internal';
import type { Client } from 'pg';

/** A connection to PostgreSQL. */
export interface Connection {
  readonly client: Client;
  readonly stream: Duplex;
  /** Whether it has failed or the server has closed it. */
  readonly isBroken: boolean;
}

/** An unused connection is closed after this long (ms). It is longer than the pause between two observations. */
const idleMs = 10_000;

/** An observation uses two connections and the write probe one. More would only take up the member's `max_connections`. */
const maxIdle = 3;

/** The open connections of one login that no call is using. */
class IdleConnections {
  readonly #timers = new Map<Connection, NodeJS.Timeout>();

  /** Removes and returns a working connection, if there is one. */
  take(): Connection | undefined {
    for (const connection of this.#timers.keys()) {
      this.#forget(connection);
      if (!connection.isBroken) return connection;
      disconnect(connection);
    }
    return undefined;
  }

  keep(connection: Connection): void {
    if (this.#timers.size >= maxIdle) disconnect(connection);
    else this.#timers.set(connection, setTimeout(() => this.#close(connection), idleMs).unref());
  }

  closeAll(): void {
    for (const connection of this.#timers.keys()) this.#close(connection);
  }

  #close(connection: Connection): void {
    this.#forget(connection);
    disconnect(connection);
  }

  #forget(connection: Connection): void {
    clearTimeout(this.#timers.get(connection));
    this.#timers.delete(connection);
  }
}

/** Safety rule: connections are kept by `dial`. A replaced instance has another one, so none of its predecessor's can answer for it. */
const byDial = new WeakMap<Dial, Map<string, IdleConnections>>();

/** The idle connections of a login; undefined unless its `dial` is stable. */
export function idleConnectionsOf({
  dial,
  user,
  password,
  database,
}: {
  readonly dial?: Dial;
  readonly user: string;
  readonly password?: string;
  readonly database: string;
}): Pick<IdleConnections, 'closeAll' | 'keep' | 'take'> | undefined {
  if (dial?.isStable !== true) return undefined;
  const logins = byDial.get(dial) ?? new Map<string, IdleConnections>();
  const key = JSON.stringify([user, password, database]);
  const idle = logins.get(key) ?? new IdleConnections();
  byDial.set(dial, logins.set(key, idle));
  return idle;
}

/** Disconnects cleanly, or the server logs a broken connection. */
export function disconnect({ client }: Connection): void {
  client.end().catch(() => undefined);
}
