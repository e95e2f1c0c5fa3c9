import {
  aboutToSend,
  type CallOptions,
  type ConnectionOptions,
  MemberUnreadable,
  openBridge,
  withinDeadline,
} from '@moult/member-probe';
import type { Client } from 'cassandra-driver';
import { z } from 'zod';
import { refusalOf } from './refusal.js';

/** A role and its password. */
export interface Login {
  readonly username: string;
  readonly password: string;
}

/** How to connect to one member. */
export interface MemberOptions {
  readonly node: string;
  /** Called for every new connection, because the node's instance may have been replaced. */
  readonly route: () => Promise<ConnectionOptions>;
  /** Resolves to undefined for an anonymous client. */
  readonly login: () => Promise<Login | undefined>;
}

/** The consistency levels by their numbers in the native protocol. */
export const levels = { one: 1, two: 2, three: 3, quorum: 4, all: 5 } as const;

/** A statement, and the schema of its rows. */
export interface Statement<Row> {
  /** Shown in messages instead of the text, which may contain a password. */
  readonly name: string;
  readonly cql: string;
  readonly values?: readonly string[];
  /** Default: ONE. */
  readonly level?: (typeof levels)[keyof typeof levels];
  readonly row: z.ZodType<Row>;
}

/** The schema of a statement whose rows do not matter. */
export const anyRow: z.ZodType = z.unknown();

/** Reads an address, a UUID or a 64-bit number, which the library returns as objects. */
export const asText: z.ZodType<string> = z
  .custom<{ toString(): string }>((value) => value != null)
  .transform((value) => value.toString());

/** A string literal of CQL, for statements that take no bound values. */
export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

const defaultDeadlineMs = 15_000;

/** A connection that was unused for this long is closed (ms), so that it does not keep the process alive. */
const idleMs = 10_000;

/** The connection to a member, until it is lost. */
interface Session {
  readonly client: Promise<Client>;
  /** Rejects each running statement when the session ends. */
  readonly running: Set<(error: unknown) => void>;
  readonly idle: NodeJS.Timeout;
}

/**
 * Runs statements with one member as the coordinator, and never connects to another one. It needs no closing. A statement rejects with
 * `CqlRefused`, `MemberSilent` or `MemberUnreadable`, and is never retried.
 */
export class CqlMember {
  readonly node: string;
  readonly #options: MemberOptions;
  #session: Session | undefined;

  constructor(options: MemberOptions) {
    this.node = options.node;
    this.#options = options;
  }

  async run<Row>(statement: Statement<Row>, limits: CallOptions = {}): Promise<readonly Row[]> {
    const asked = { member: this.node, question: statement.name };
    const session = (this.#session ??= this.#open());
    let abandon: (error: unknown) => void = () => undefined;
    const ended = new Promise<never>((_, reject) => (abandon = reject));
    session.running.add(abandon);
    const send = async (): Promise<unknown> => {
      const client = await session.client;
      aboutToSend(limits);
      const { cql, values = [], level: consistency = levels.one } = statement;
      // A fetch size of 0 turns paging off.
      const result = await client.execute(cql, [...values], { consistency, fetchSize: 0 });
      return result.rowLength > 0 ? result.rows : [];
    };
    try {
      const rows = await withinDeadline(
        asked,
        { ...limits, deadlineMs: limits.deadlineMs ?? defaultDeadlineMs },
        () =>
          Promise.race([ended, send()]).catch((error: unknown) =>
            Promise.reject(refusalOf(asked, error) ?? (error as Error)),
          ),
      );
      const parsed = z.array(statement.row).safeParse(rows);
      if (!parsed.success) throw new MemberUnreadable(asked, z.prettifyError(parsed.error));
      return parsed.data;
    } finally {
      session.running.delete(abandon);
      session.idle.refresh();
    }
  }

  #open(): Session {
    const running = new Set<(error: unknown) => void>();
    const end = (error: unknown): void => {
      if (this.#session !== session) return;
      this.#session = undefined;
      for (const abandon of running) abandon(error);
      clearTimeout(idle);
      void bridge.then((one) => one.close()).catch(() => undefined);
      void created.then((one) => one.shutdown()).catch(() => undefined);
    };
    const bridge = openBridge(this.#options.route, end, 'cql');
    const created = bridge.then(async ({ path }) => createClient(path, await this.#options.login()));
    const client = created.then((one) => one.connect().then(() => one));
    const idle = setTimeout(() => {
      if (running.size === 0) end(new Error('idle'));
    }, idleMs).unref();
    const session = { client, running, idle };
    client.catch(end);
    return session;
  }
}

/** The library has no option for a Unix socket, but passes its port on to Node.js, which opens a path as one. */
async function createClient(path: string, credentials: Login | undefined): Promise<Client> {
  // Imported here, so that commands that query no member do not load the library.
  const { default: library } = await import('cassandra-driver');
  const { loadBalancing, retry } = library.policies;
  const contactPoint = `127.0.0.1:${path}`;
  return new library.Client({
    contactPoints: ['127.0.0.1'],
    ...(credentials === undefined ? {} : { credentials }),
    policies: {
      // Safety rule: the peers that the library discovers are never dialled, because only the tunnel may lead into the cluster.
      loadBalancing: new loadBalancing.AllowListPolicy(new loadBalancing.RoundRobinPolicy(), [contactPoint]),
      retry: new retry.FallthroughRetryPolicy(),
    },
    isMetadataSyncEnabled: false,
    protocolOptions: { port: path as unknown as number, maxVersion: 4, maxSchemaAgreementWaitSeconds: 5 },
    socketOptions: { connectTimeout: defaultDeadlineMs, readTimeout: defaultDeadlineMs },
  });
}
