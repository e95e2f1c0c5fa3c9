import {
  aboutToSend,
  type Asked,
  type Bridge,
  type CallOptions,
  type ConnectionOptions,
  MemberUnreadable,
  openBridge,
  withinDeadline,
} from '@moult/member-probe';
import type { Document, MongoClient } from 'mongodb';
import { z } from 'zod';
import { MongoRefused } from './refusal.js';

/** A user and its password. */
export interface Login {
  readonly username: string;
  readonly password: string;
  /** The user's database. Default: `admin`. */
  readonly source?: string;
}

/** How to connect to one member. */
export interface MemberOptions {
  readonly node: string;
  /** Called for every new connection, because the node's instance may have been replaced. */
  readonly route: () => Promise<ConnectionOptions>;
  /** Resolves to undefined for an anonymous client. */
  readonly login: () => Promise<Login | undefined>;
  /** The limit on connections. Default: 4, because each one costs a tunnel, a TLS handshake and a login. */
  readonly poolSize?: number;
}

/** A command, and the schema of its reply. The database defaults to `admin`. */
export interface Command<Reply> {
  readonly database?: string;
  readonly send: Document;
  readonly reply: z.ZodType<Reply>;
}

/** The schema of a reply whose content does not matter. */
export const acknowledged: z.ZodType = z.unknown();

/** Waits until a majority has journaled the write. */
export const majority = { w: 'majority', j: true } as const;

const defaultDeadlineMs = 10_000;

/** Connections that were unused for this long are closed (ms). */
const idleMs = 10_000;

/** A reply can have `ok: 1` although its write failed. */
const writeError = z.object({ code: z.number(), errmsg: z.string() });
const writeErrors = z.object({ writeErrors: z.array(writeError).optional() });

/** The pooled connections to a member, until one of them is lost. */
interface Session {
  readonly client: Promise<MongoClient>;
  /** Rejects each running command when the session ends. A race with one long-lived promise would retain every reply. */
  readonly running: Set<(error: unknown) => void>;
  readonly idle: NodeJS.Timeout;
}

/**
 * Runs commands on one member, and never on another one. It needs no closing: its connections end with their tunnel, or when they are idle.
 * A command rejects with `MongoRefused`, `MemberSilent` or `MemberUnreadable`, and is never retried.
 */
export class MongoMember {
  readonly node: string;
  readonly #options: MemberOptions;
  #session: Session | undefined;

  constructor(options: MemberOptions) {
    this.node = options.node;
    this.#options = options;
  }

  async run<Reply>(command: Command<Reply>, limits: CallOptions = {}): Promise<Reply> {
    const asked = { member: this.node, question: Object.keys(command.send)[0] ?? '' };
    const bounded = { ...limits, deadlineMs: limits.deadlineMs ?? defaultDeadlineMs };
    const session = (this.#session ??= this.#open());
    const { promise: ended, reject } = rejectable();
    session.running.add(reject);
    try {
      const reply = await withinDeadline(asked, bounded, (signal) =>
        Promise.race([ended, send(session.client, asked, command, { ...limits, signal })]),
      );
      const parsed = command.reply.safeParse(reply);
      if (!parsed.success) throw new MemberUnreadable(asked, z.prettifyError(parsed.error));
      return parsed.data;
    } catch (error) {
      // A failed login ends the session, so its error arrives as the cause of a lost connection.
      throw (error instanceof Error ? refusalOf(asked, error.cause) : null) ?? error;
    } finally {
      session.running.delete(reject);
      session.idle.refresh();
    }
  }

  #open(): Session {
    const { promise: ended, reject } = rejectable();
    const running = new Set<(error: unknown) => void>();
    const end = (error: unknown): void => {
      if (this.#session === session) this.#session = undefined;
      for (const each of [reject, ...running]) each(error);
    };
    const bridge = openBridge(this.#options.route, end, 'mongodb');
    const created = createClient(bridge, this.#options);
    // Without `connect`, a client whose first connection has failed rejects every later command.
    const client = created.then((one) => Promise.race([ended, one.connect()]));
    const idle = setTimeout(() => {
      if (running.size === 0) end(new Error('idle'));
    }, idleMs).unref();
    const session = { client, running, idle };
    client.catch(end);
    void ended
      .catch(async () => {
        clearTimeout(idle);
        (await bridge).close();
        await (await created).close();
      })
      .catch(() => undefined);
    return session;
  }
}

function rejectable(): { readonly promise: Promise<never>; readonly reject: (error: unknown) => void } {
  let reject: (error: unknown) => void = () => undefined;
  const promise = new Promise<never>((_, rejectWith) => (reject = rejectWith));
  return { promise, reject };
}

async function createClient(
  bridge: Promise<Bridge>,
  { login, poolSize = 4 }: MemberOptions,
): Promise<MongoClient> {
  // Imported here, so that commands that query no member do not load the library.
  const [{ MongoClient }, { path }, auth] = await Promise.all([import('mongodb'), bridge, login()]);
  return new MongoClient(`mongodb://${encodeURIComponent(path)}`, {
    // Otherwise the primary would answer a command that is meant for a secondary.
    directConnection: true,
    appName: 'moult',
    retryReads: false,
    retryWrites: false,
    serverMonitoringMode: 'poll',
    minHeartbeatFrequencyMS: 50,
    serverSelectionTimeoutMS: defaultDeadlineMs,
    connectTimeoutMS: defaultDeadlineMs,
    maxPoolSize: poolSize,
    ...(auth === undefined
      ? {}
      : { auth: { username: auth.username, password: auth.password }, authSource: auth.source ?? 'admin' }),
  });
}

async function send(
  client: Promise<MongoClient>,
  asked: Asked,
  { database = 'admin', send: command }: Command<unknown>,
  limits: CallOptions & { readonly signal: AbortSignal },
): Promise<Document> {
  const connected = await client;
  aboutToSend(limits);
  limits.signal.throwIfAborted();
  const reply = await connected
    .db(database)
    .command(command, { signal: limits.signal })
    .catch((error: unknown) => Promise.reject(refusalOf(asked, error) ?? (error as Error)));
  const [failed] = writeErrors.parse(reply).writeErrors ?? [];
  if (failed !== undefined) throw new MongoRefused(asked, failed.code, failed.errmsg);
  return reply;
}

const serverError = z.object({
  name: z.enum(['MongoServerError', 'MongoWriteConcernError']),
  code: z.number(),
  message: z.string(),
});

function refusalOf(asked: Asked, error: unknown): MongoRefused | null {
  const { data } = serverError.safeParse(error);
  return data === undefined ? null : new MongoRefused(asked, data.code, data.message);
}
