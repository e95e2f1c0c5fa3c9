import { Agent, type ClientRequest, request as httpRequest } from 'node:http';
import type { Duplex } from 'node:stream';
import { answerOf } from '../transport/http-transport.js';
import type { Transport, TransportAnswer, TransportRequest } from '../transport/transport.js';

/** The maximum number of idle connections. It matches the number of requests that pile up when a member stalls for half a second. */
const maxIdle = 16;

/** Idle timeout (ms). A server may limit connections per client address, and the upgrade's own requests share that limit. */
const idleMs = 1_000;

/**
 * HTTP/1.1 with keep-alive. Without it, every request would open an SSH channel, and a rehearsal would measure the tunnel. The outcome
 * of a request whose connection closes is unknown, never failed.
 */
export function keepAliveTransport(label: string, dial: () => Promise<Duplex>): Transport {
  const agent = new DialAgent(dial);
  return { label, request: (asked) => exchange(agent, asked) };
}

class DialAgent extends Agent {
  readonly #dial: () => Promise<Duplex>;
  readonly #idle = new WeakMap<Duplex, NodeJS.Timeout>();

  constructor(dial: () => Promise<Duplex>) {
    super({ keepAlive: true, maxFreeSockets: maxIdle });
    this.#dial = dial;
  }

  override keepSocketAlive(stream: Duplex): true {
    this.#idle.set(stream, setTimeout(() => closeIdle(stream), idleMs).unref());
    return true;
  }

  override reuseSocket(stream: Duplex, request: ClientRequest): void {
    clearTimeout(this.#idle.get(stream));
    // Removes the idle listener, which would otherwise leak on every reuse.
    super.reuseSocket(stream, request);
  }

  override createConnection(
    _options: unknown,
    done: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#dial().then(
      (stream) => {
        done(null, withSocketMethods(stream));
      },
      (error: unknown) => {
        // Node's HTTP agent ignores the callback's stream argument if there is an error, although the type requires one.
        (done as (error: unknown) => void)(error);
      },
    );
  }
}

/**
 * A closing SSH channel is not yet `destroyed`, so the agent would reuse it, and the failed request would look like downtime. The event
 * `agentRemove` prevents that: https://nodejs.org/api/http.html#class-httpagent
 */
function closeIdle(stream: Duplex): void {
  stream.destroy();
  // Emit `agentRemove` only after `destroy`, because the HTTP agent removes an idle connection only if it is no longer writable.
  stream.emit('agentRemove');
}

/** An SSH channel lacks the socket methods that an agent calls on an idle connection. */
function withSocketMethods(stream: Duplex): Duplex {
  const methods = { setKeepAlive: keep, setNoDelay: keep, setTimeout: keep, ref: keep, unref: keep };
  for (const [name, method] of Object.entries(methods)) {
    if (!(name in stream)) Object.defineProperty(stream, name, { value: method });
  }
  return stream;
}

function keep(this: Duplex): Duplex {
  return this;
}

function exchange(
  agent: Agent,
  { method, path, headers, body, signal }: TransportRequest,
): Promise<TransportAnswer> {
  return new Promise((resolve, reject) => {
    const sent = httpRequest({ agent, host: '127.0.0.1', method, path, signal, headers: { ...headers } });
    sent.once('response', (message) => {
      resolve(answerOf(message));
    });
    sent.on('error', reject);
    sent.end(body ?? undefined);
  });
}
