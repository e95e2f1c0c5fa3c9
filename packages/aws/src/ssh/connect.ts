import type { Duplex } from 'node:stream';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import ssh2, { type Client, type ConnectConfig } from 'ssh2';
import { agentOffering } from './agent.js';
import { execOn, forwardOn, type Link } from './channels.js';
import { fingerprint, isPinned, signatureAlgorithms } from './host-key.js';
import { publicHalf } from './public-keys.js';
import { RoundTripMeter } from './round-trip.js';
import type { SshAuth, SshSession, SshTarget } from './session.js';
import { SshFailed } from './ssh-failed.js';
import { streamOn } from './stream.js';

const usualPort = 22;

/** The time (ms) within which the server must complete the SSH handshake. A TCP connection alone proves nothing. */
const handshakeMs = 15_000;

/** A login's round trips: TCP, the greeting, the key exchange, the service request, and three for authentication. */
const loginRoundTrips = 7;

/** Three missed keepalives, 15 s apart, detect a dead host. TCP alone would take hours. */
const keepalive = { keepaliveInterval: 15_000, keepaliveCountMax: 3 };

/** The timeout (ms) of the no-op command that runs right after login. Only an unresponsive host exceeds it. */
const promptMs = 2_000;

/** The time (ms) within which a live host closes its side of a connection. */
const closeTimeoutMs = 2_000;

/** Attempts one SSH login. The server must present one of the pinned host keys; this check cannot be disabled. Throws `SshFailed`. */
export async function connect(
  target: SshTarget,
  options: { readonly signal?: AbortSignal; readonly roundTrip?: RoundTripMeter } = {},
): Promise<SshSession> {
  if (target.hostKeys.length === 0) {
    throw new SshFailed(
      'host-key',
      `The host keys of ${target.name} are not known, so Moult does not connect to it.`,
    );
  }
  options.signal?.throwIfAborted();
  // Reject an unusable private key before connecting.
  if (target.auth.kind === 'key') publicHalf(target.auth.privateKey);
  const carrier = await openCarrier(target);
  const { roundTrip = new RoundTripMeter() } = options;
  const measure = roundTrip.start(loginRoundTrips);
  const client = await (carrier === null || target.directly === 'never'
    ? logIn({ target, sock: carrier }, options.signal)
    : connectFastest(target, carrier, options.signal));
  measure();
  const link = { client, roundTrip };
  let closed = false;
  let prompt: Promise<unknown> | undefined;
  const over = new Promise<void>((resolve) => client.once('close', () => resolve()));
  void over.then(() => (closed = true));
  const session: SshSession = {
    target,
    over,
    roundTripMs: () => roundTrip.ms() ?? 0,
    exec: (command, execOptions) => execOn(link, command, execOptions),
    stream: (command, streams) => streamOn(client, command, streams),
    forward: async (host, port) => {
      await (prompt ??= disableServerDelay(link));
      return forwardOn(link, host, port);
    },
    [Symbol.asyncDispose]: () => (closed ? Promise.resolve() : hangUp(client)),
  };
  // Ignore connection errors here, because each open channel reports them to its own caller. An error event without a listener would crash
  // the process.
  client.on('error', () => undefined);
  return session;
}

/**
 * Closes an SSH connection, by force if the host does not respond. A connection to a dead host would otherwise keep the process alive for
 * 15 minutes, until TCP gives up.
 */
function hangUp(client: Client): Promise<void> {
  return new Promise((resolve) => {
    client.once('close', () => resolve());
    client.end();
    setTimeout(() => {
      // ssh2's `destroy` does nothing after `end`, and there is no public access to its socket.
      (client as Client & { readonly _sock?: Duplex })._sock?.destroy();
      resolve();
    }, closeTimeoutMs).unref();
  });
}

/**
 * Runs a no-op command so that sshd sets TCP_NODELAY. It does so only at a connection's first command (OpenSSH's
 * `ssh_packet_set_interactive`), and a tunnel-only connection has none. Without it, one in ten concurrent responses was delayed by 40 ms.
 */
async function disableServerDelay(link: Link): Promise<unknown> {
  // Ignore a failure of the no-op command, because its only purpose is to reduce latency.
  return execOn(link, ':', { deadlineMs: promptMs }).catch(() => undefined);
}

async function openCarrier(target: SshTarget): Promise<Duplex | null> {
  const { host, port = usualPort, user, through } = target;
  try {
    return (await through?.({ host, port, user })) ?? null;
  } catch (error) {
    throw notAttempted(target, error);
  }
}

/**
 * Logs in through the jump host and directly in parallel, and uses the first success. A bastion that is configured for all hosts may not
 * reach this one, whose port may be open only to the operator. The pinned host key is checked on both routes.
 */
async function connectFastest(target: SshTarget, carrier: Duplex, signal?: AbortSignal): Promise<Client> {
  const late = new AbortController();
  const ended = signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]);
  const ways = [carrier, null].map((sock) => logIn({ target, sock }, ended));
  try {
    const first = await Promise.any(ways);
    late.abort(new Error('a connection over another route succeeded first'));
    // The direct login and the one through the jump host may both have succeeded, so close the one that is not used.
    for (const way of ways)
      void way.then((client) => (client === first ? undefined : hangUp(client))).catch(() => undefined);
    return first;
  } catch {
    signal?.throwIfAborted();
    const [configured, other] = await Promise.all(ways.map((way) => way.catch((error: unknown) => error)));
    if (!(configured instanceof SshFailed) || !(other instanceof SshFailed)) throw configured;
    const { failure, repeating, message } = configured;
    throw new SshFailed(failure, `${message} Directly: ${other.message}`, { cause: configured, repeating });
  }
}

/** Attempts one login over one route. Rejects with `SshFailed`. */
async function logIn(
  by: { readonly target: SshTarget; readonly sock: Duplex | null },
  signal?: AbortSignal,
): Promise<Client> {
  const client = new ssh2.Client();
  const failed = await waitForLogin(client, by, signal);
  if (failed !== undefined) throw failed;
  return client;
}

async function waitForLogin(
  client: Client,
  { target, sock }: { readonly target: SshTarget; readonly sock: Duplex | null },
  signal?: AbortSignal,
): Promise<SshFailed | undefined> {
  let shown: string | undefined;
  let stage: Stage = 'greeting';
  const verify = (key: Buffer): boolean => {
    if (isPinned(key, target.hostKeys)) return true;
    shown = fingerprint(key);
    return false;
  };
  return new Promise((resolve, reject) => {
    const abort = () => {
      client.destroy();
      reject(signal?.reason as Error);
    };
    const finish = (failed?: SshFailed) => {
      signal?.removeEventListener('abort', abort);
      client.removeAllListeners();
      client.on('error', () => undefined);
      if (failed !== undefined) client.destroy();
      resolve(failed);
    };
    const fail = (error: Error): void => finish(failureOf(target, error, { shown, stage }));
    signal?.addEventListener('abort', abort, { once: true });
    client.once('handshake', () => (stage = 'offering-keys'));
    client.once('ready', () => finish());
    client.once('error', fail);
    client.once('close', () => fail(new Error('the connection was closed')));
    try {
      const config = { ...configFor(target), hostVerifier: verify };
      client.connect(sock === null ? config : { ...config, sock });
    } catch (error) {
      // A synchronous error means invalid options, which a retry cannot fix.
      finish(notAttempted(target, error));
      return;
    }
    // Disable Nagle's algorithm, which delays small tunnelled requests by up to 40 ms (median latency 26 ms instead of 5).
    client.setNoDelay(true);
  });
}

function configFor(target: SshTarget): ConnectConfig {
  return {
    host: target.host,
    port: target.port ?? usualPort,
    username: target.user,
    ...credentialsOf(target.auth),
    readyTimeout: handshakeMs,
    ...keepalive,
    // Offer only the algorithms of the pinned keys, so that a server with several keys presents a pinned one.
    algorithms: { serverHostKey: signatureAlgorithms(target.hostKeys) as never },
  };
}

function notAttempted({ name }: SshTarget, cause: unknown): SshFailed {
  const because = errorMessage(cause);
  return new SshFailed('unreachable', `Cannot connect to ${name}: ${because}.`, {
    cause,
    repeating: 'is-useless',
  });
}

function credentialsOf(auth: SshAuth): Pick<ConnectConfig, 'agent' | 'privateKey'> {
  if (auth.kind === 'agent') return { agent: agentOffering(auth.socket, auth.first) };
  const { privateKey, agent } = auth;
  return agent === undefined ? { privateKey } : { privateKey, agent };
}

/** How far a login got. The server authenticates itself before any client key is offered. */
type Stage = 'greeting' | 'offering-keys';

function failureOf(
  target: SshTarget,
  error: Error & { level?: string },
  { shown, stage }: { readonly shown: string | undefined; readonly stage: Stage },
): SshFailed {
  const where = `${target.name} (${target.user}@${target.host}:${target.port ?? usualPort})`;
  const noKeyInCommon = error.level === 'handshake' && /host key/i.test(error.message);
  if (shown !== undefined || noKeyInCommon) {
    const pinned = target.hostKeys.map(({ blob }) => fingerprint(Buffer.from(blob, 'base64'))).join(', ');
    const what = shown === undefined ? 'offers none of the pinned host keys' : `shows the host key ${shown}`;
    const message = `${where} ${what}, expected ${pinned}: possible man-in-the-middle attack, so nothing was sent.`;
    return new SshFailed('host-key', message, { cause: error });
  }
  const refusal = stage === 'offering-keys' ? refusalOf(target, error) : undefined;
  if (refusal !== undefined) return new SshFailed('authentication', `${where} ${refusal}.`, { cause: error });
  return new SshFailed('unreachable', `${where} cannot be reached over SSH: ${error.message}.`, {
    cause: error,
  });
}

/** Why authentication failed after the host was verified; undefined if the error is not about keys. */
function refusalOf(
  { auth, user }: SshTarget,
  { level, message }: Error & { level?: string },
): string | undefined {
  if (level === 'agent' && auth.kind === 'agent')
    return `refuses the login: the SSH agent is unreachable: ${message}`;
  if (level === 'client-authentication' || level === 'agent')
    return `refuses the login: the key is not among the authorized keys of ${user}`;
  // Detect a server that hung up after too many refused keys. OpenSSH reports "too many authentication failures", but other servers just
  // disconnect, and ssh2's error level distinguishes only a timeout.
  const isHangUp = level !== 'client-timeout' && (auth.kind === 'agent' || auth.agent !== undefined);
  return isHangUp
    ? 'closed the connection while the keys of the SSH agent were tried: the agent may hold more keys than the server allows attempts'
    : undefined;
}
