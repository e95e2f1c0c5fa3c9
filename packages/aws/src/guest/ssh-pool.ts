import { setMaxListeners } from 'node:events';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { readHostKeys } from '../console/read-host-keys.js';
import { describeInstance, type InstanceFacts } from '../ec2/instance.js';
import type { Pins } from '../s3/pins.js';
import { connect } from '../ssh/connect.js';
import type { HostKey } from '../ssh/host-key.js';
import { RoundTripMeter } from '../ssh/round-trip.js';
import type { SshSession, SshTarget } from '../ssh/session.js';
import { withTimeout } from '../wait/with-timeout.js';
import { ConnectionBudget } from './connection-budget.js';
import { waitForScripts } from './query-guest.js';

/** The SSH user, credentials and route. */
export type SshLogin = Pick<
  SshTarget,
  'auth' | 'directly' | 'lastsMs' | 'maxConnections' | 'through' | 'user'
>;

/** The options of {@link SshPool}. */
export interface SshPoolOptions {
  readonly ec2Reads: EC2Client;
  readonly pins: Pins;
  readonly login: SshLogin;
  /** The address to dial; undefined while the instance has none. */
  readonly hostOf: (instance: InstanceFacts) => string | undefined;
  /** The SSH port. Default: 22. */
  readonly port?: number;
  /** Opens a session; default: over SSH. */
  readonly open?: typeof connect;
  /** A meter that is shared with other pools. Default: one of its own. */
  readonly roundTrip?: RoundTripMeter;
  /** A count of connections that is shared with other pools on the same route. Default: one of its own. */
  readonly budget?: ConnectionBudget;
}

/** How long (ms) one login attempt waits for a booting instance to print its SSH host keys on the console. */
const consoleMs = 60_000;

/** A connection with a limited lifetime is replaced after this fraction of it. Its open channels can use the remainder. */
const renewAtFraction = 0.75;

/** The round trips of a first login: three each for the instance's address and its pinned host keys, and seven for SSH itself. */
const firstLoginRoundTrips = 13;

/** One SSH session per instance, opened on first use and kept while it works. */
export class SshPool implements AsyncDisposable {
  readonly #parts: SshPoolOptions;
  readonly #sessions = new Map<string, Promise<SshSession>>();
  readonly #keys = new Map<string, readonly HostKey[]>();
  /** The last login error by instance, because a login may fail only after its caller has timed out. */
  readonly #refusals = new Map<string, string>();
  /** Superseded sessions, which stay open for their remaining channels until they expire. */
  readonly #replaced = new Set<Promise<SshSession>>();
  readonly #closing = new AbortController();
  /** When each login in progress began, on the monotonic clock. */
  readonly #loginBegan = new Map<Promise<SshSession>, number>();
  readonly #roundTrip: RoundTripMeter;
  readonly #budget: ConnectionBudget;
  /** The duration of EC2 lookups, which stands in for the round trip until a login has succeeded. */
  readonly #lookups = new RoundTripMeter();

  constructor(parts: SshPoolOptions) {
    this.#parts = parts;
    this.#roundTrip = parts.roundTrip ?? new RoundTripMeter();
    this.#budget = parts.budget ?? new ConnectionBudget(parts.login.maxConnections);
    // Every login in progress listens, and a large cluster has dozens at once. That is not a leak, so disable Node's warning.
    setMaxListeners(0, this.#closing.signal);
  }

  /** The measured round trip to the instances in milliseconds; 0 before the first login. */
  roundTripMs(): number {
    return this.#roundTrip.ms() ?? 0;
  }

  /**
   * Returns a session, or rejects after `limitMs` while the login continues in the background for the next caller. Every session is
   * verified against a pinned host key. A new login also gets the time of its round trips, but only once, so that a booting instance does
   * not slow down every observation.
   */
  async open(instance: string, limitMs: number): Promise<SshSession> {
    const opening = this.#sessions.get(instance) ?? this.#start(instance);
    const because = (): string => this.#notYet(instance);
    return withTimeout(opening, { limitMs, because }).catch((error: unknown) => {
      const travelMs = firstLoginRoundTrips * (this.#roundTrip.ms() ?? this.#lookups.ms() ?? 0);
      const leftMs = (this.#loginBegan.get(opening) ?? -Infinity) + limitMs + travelMs - performance.now();
      if (leftMs <= 0) throw error;
      return withTimeout(opening, { limitMs: leftMs, because });
    });
  }

  /** Forgets a session that no longer works. */
  drop(instance: string): void {
    const session = this.#sessions.get(instance);
    this.#sessions.delete(instance);
    void this.#budget.close(session);
  }

  /** Like {@link drop}, but lets the session's running scripts finish first. */
  retire(instance: string): void {
    const session = this.#sessions.get(instance);
    if (session === undefined) return;
    this.#sessions.delete(instance);
    this.#replaced.add(session);
    session.then(waitForScripts).then(
      () => this.#budget.close(session),
      () => null,
    );
  }

  /** Closes all sessions except those to these instances. */
  keepOnly(instances: readonly string[]): void {
    const kept = new Set(instances);
    for (const instance of [...this.#sessions.keys()]) if (!kept.has(instance)) this.drop(instance);
  }

  /** Closes all sessions if the route limits their number, so that another pool can connect. They are reopened on demand. */
  async yieldConnections(): Promise<void> {
    if (this.#parts.login.maxConnections === undefined) return;
    // A login in progress may take a minute, so its session is closed when it ends.
    for (const [instance, session] of this.#sessions) if (this.#loginBegan.has(session)) this.drop(instance);
    await this.#closeSessions();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort(new Error('the SSH pool is closed'));
    await this.#closeSessions();
  }

  async #closeSessions(): Promise<void> {
    const sessions = [...new Set([...this.#sessions.values(), ...this.#replaced])];
    this.#sessions.clear();
    await Promise.all(sessions.map((one) => this.#budget.close(one)));
  }

  #start(instance: string): Promise<SshSession> {
    const opening = this.#budget.open(() => this.#connect(instance));
    this.#sessions.set(instance, opening);
    this.#loginBegan.set(opening, performance.now());
    // A failed login is handled here, because its callers may have timed out already. The next caller retries.
    opening.then(
      ({ over }) => {
        this.#loginBegan.delete(opening);
        this.#refusals.delete(instance);
        // Forget a closed session, so that the next caller gets a new one.
        void over?.then(() => this.#forget(instance, opening));
        this.#renewBeforeExpiry(instance, opening);
      },
      (error: unknown) => {
        this.#loginBegan.delete(opening);
        this.#refusals.set(instance, errorMessage(error));
        this.#forget(instance, opening);
      },
    );
    return opening;
  }

  #forget(instance: string, session: Promise<SshSession>): void {
    this.#replaced.delete(session);
    if (this.#sessions.get(instance) === session) this.#sessions.delete(instance);
  }

  /** Replaces a session before its lifetime ends, so that the instance never appears unreachable. */
  #renewBeforeExpiry(instance: string, session: Promise<SshSession>): void {
    const { lastsMs } = this.#parts.login;
    if (lastsMs === undefined) return;
    setTimeout(() => {
      if (this.#closing.signal.aborted || this.#sessions.get(instance) !== session) return;
      // Both connections stay open until the old one expires. Without room for that, the next caller reconnects after the expiry.
      if (!this.#budget.canRenew()) return;
      this.#replaced.add(session);
      const next = this.#budget.open(() => this.#connect(instance));
      next.then(
        ({ over }) => {
          if (this.#sessions.get(instance) !== session) {
            void this.#budget.close(next);
            return;
          }
          this.#sessions.set(instance, next);
          this.#budget.supersede(session);
          void over?.then(() => this.#forget(instance, next));
          this.#renewBeforeExpiry(instance, next);
        },
        // Ignore a failure to open the replacement session. The old one still works for a while, and after that the next caller opens a new
        // one.
        () => this.#replaced.delete(session),
      );
    }, lastsMs * renewAtFraction).unref();
  }

  #notYet(instance: string): string {
    const refusal = this.#refusals.get(instance);
    const because = refusal === undefined ? '' : `; last error: ${refusal}`;
    return `${instance} accepts no SSH login yet${because}`;
  }

  async #connect(instance: string): Promise<SshSession> {
    const { ec2Reads, login, hostOf, port = 22, open = connect } = this.#parts;
    const { signal } = this.#closing;
    signal.throwIfAborted();
    const measure = this.#lookups.start(1);
    const host = hostOf(await describeInstance(ec2Reads, instance));
    measure();
    if (host === undefined) throw new Error(`${instance} has no address yet`);
    const hostKeys = this.#keys.get(instance) ?? (await this.#readPinnedKeys(instance));
    const session = await open(
      { name: instance, host, port, ...login, hostKeys },
      { signal, roundTrip: this.#roundTrip },
    );
    // Cache the keys only after a successful login, because the console may show those of a previous system.
    this.#keys.set(instance, hostKeys);
    return session;
  }

  async #readPinnedKeys(instance: string): Promise<readonly HostKey[]> {
    const { ec2Reads, pins } = this.#parts;
    const known = await pins.keysOf(instance);
    if (known !== null) return known;
    const polling = { deadlineMs: consoleMs, signal: this.#closing.signal };
    return pins.pin(instance, await readHostKeys(ec2Reads, instance, polling));
  }
}
