import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Answer } from '@moult/service';
import { DatabaseError, Pool, type PoolConfig } from 'pg';
import { untilAborted } from '@moult/member-probe/workload';

/** A statement and its values. */
export type Statement = readonly [text: string, values?: readonly unknown[]];

type Row = Readonly<Record<string, unknown>>;

interface MemberConnection {
  query(text: string, values: unknown[]): Promise<{ readonly rows: readonly Row[] }>;
  /** With an error it is closed. */
  release(error?: Error): void;
}

/** Connections to one member: as much of `pg`'s own pool as clients use. */
export interface MemberPool {
  connect(): Promise<MemberConnection>;
}

/** Connections of all clients together to one member, as many as an application keeps. */
const most = 16;

/** A member that runs takes a connection in milliseconds; one that is gone never does (ms). */
const connectMs = 1_000;

/** A connection whose machine is gone says nothing; so much later it is given up (ms). */
const silentMs = 5_000;

/** Between two looks for the member that takes writes (ms). */
const lookEveryMs = 50;

/**
 * `pg`'s own pool over connections that are opened in another way: through a port of this machine, as `connect` of a release has it. The
 * member's certificate must name the node.
 */
export async function poolThrough(
  dial: () => Promise<Duplex>,
  {
    node,
    ca,
    ...login
  }: Pick<PoolConfig, 'user' | 'password'> & { readonly node: string; readonly ca: string },
): Promise<MemberPool> {
  const server = createServer((near) => {
    near.on('error', () => undefined);
    dial().then(
      (far) => {
        far.on('error', () => near.destroy());
        far.on('close', () => near.destroy());
        near.on('close', () => far.destroy());
        near.pipe(far).pipe(near);
      },
      () => near.destroy(),
    );
  });
  server.listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const pool = new Pool({
    ...login,
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    database: 'postgres',
    ssl: { ca, servername: node },
    max: most,
    connectionTimeoutMillis: connectMs,
    query_timeout: silentMs,
    allowExitOnIdle: true,
  });
  // Of connections that break while nobody asks anything; who does hears of it.
  pool.on('error', () => undefined);
  pool.on('connect', (client) => client.on('error', () => undefined));
  return pool;
}

/** The members of a cluster as one application has them: it knows who takes writes, and looks for another one when that ends. */
export class PostgresPools {
  readonly #nodes: readonly string[];
  readonly #connect: (node: string) => Promise<MemberPool>;
  readonly #pools = new Map<string, Promise<MemberPool>>();
  readonly #looks = new Map<string, Promise<boolean>>();
  #leader: string | null = null;

  constructor(nodes: readonly string[], connect: (node: string) => Promise<MemberPool>) {
    this.#nodes = nodes;
    this.#connect = connect;
  }

  /** Asks this very member. */
  async at(
    node: string,
    [text, values = []]: Statement,
    signal: AbortSignal,
  ): Promise<Answer<readonly Row[]>> {
    const connecting = this.#pool(node).then((pool) => pool.connect());
    let connection: MemberConnection;
    try {
      connection = await untilAborted(connecting, signal);
    } catch (error) {
      // Whoever has no time for it any more gives it back when it comes.
      connecting.then((late) => late.release()).catch(() => undefined);
      return { kind: 'failed', because: String(error) };
    }
    const asking = connection.query(text, [...values]);
    // A commit may wait for a standby for longer than its client: the connection is free when it has been answered.
    asking.then(
      () => connection.release(),
      (error: unknown) => connection.release(undoesOnlyItself(error) ? undefined : (error as Error)),
    );
    try {
      return { kind: 'ok', result: (await untilAborted(asking, signal)).rows };
    } catch (error) {
      return { kind: undoesOnlyItself(error) ? 'failed' : 'unknown', because: String(error) };
    }
  }

  /** Asks the member that takes writes, and the next one if that is another by now. */
  async atLeader(statement: Statement, signal: AbortSignal): Promise<Answer<readonly Row[]>> {
    let because = 'no member takes writes';
    while (!signal.aborted) {
      const node = (this.#leader ??= await this.#findLeader(signal));
      if (node !== null) {
        const answer = await this.at(node, statement, signal);
        if (answer.kind === 'ok') return answer;
        this.#leader = null;
        if (answer.kind === 'unknown') return answer;
        ({ because } = answer);
      }
      await sleep(lookEveryMs, undefined, { signal }).catch(() => undefined);
    }
    return { kind: 'failed', because };
  }

  async #findLeader(signal: AbortSignal): Promise<string | null> {
    const asked = this.#nodes.map(async (node) => {
      if (!(await this.#leads(node))) throw new Error(node);
      return node;
    });
    return untilAborted(Promise.any(asked), signal).catch(() => null);
  }

  /**
   * All statements that wait for a leader share one question to each member. With questions of their own, thousands a second would take the
   * processor from the members just while these change their leader.
   */
  #leads(node: string): Promise<boolean> {
    const known = this.#looks.get(node);
    if (known !== undefined) return known;
    const look = this.at(node, ['select pg_is_in_recovery() as standby'], AbortSignal.timeout(silentMs)).then(
      (answer) => answer.kind === 'ok' && answer.result[0]?.['standby'] === false,
    );
    this.#looks.set(node, look);
    void look.then(() => setTimeout(() => this.#looks.delete(node), lookEveryMs).unref());
    return look;
  }

  #pool(node: string): Promise<MemberPool> {
    const known = this.#pools.get(node);
    if (known !== undefined) return known;
    const opening = this.#connect(node);
    opening.catch(() => this.#pools.delete(node));
    this.#pools.set(node, opening);
    return opening;
  }
}

/** An error of a statement undoes it. One that ends the session does not: a commit that waited for a standby may have been made. */
function undoesOnlyItself(error: unknown): boolean {
  return error instanceof DatabaseError && error.severity === 'ERROR';
}
