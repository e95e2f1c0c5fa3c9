import { setTimeout as sleep } from 'node:timers/promises';

/**
 * How long (ms) a refused connection is retried. A restarting tunnel or proxy is back within seconds, whereas a stopped local cloud never
 * is. Other network failures (DNS, routing, timeouts) are not subject to this limit.
 */
export const refusedMs = 15_000;

const pauseMs = 500;

/** Thrown when an endpoint has refused all connections for {@link refusedMs}. Retrying will not help. */
export class EndpointGone extends Error {
  override readonly name = 'EndpointGone';
  /** The address and port of the endpoint. */
  readonly endpoint: string;

  constructor(endpoint: string) {
    super(`nothing listens at ${endpoint} any more`);
    this.endpoint = endpoint;
  }
}

interface Sender {
  send(command: object, options?: { readonly abortSignal?: AbortSignal }): Promise<unknown>;
}

/** The options of {@link retryingRefusedConnections}. Tests can replace the clock. */
export interface RefusalOptions {
  /** Called once at the start of every outage. */
  readonly tell?: (endpoint: string) => void;
  /** Called when the retries are given up. */
  readonly onGone?: (gone: EndpointGone) => void;
  /** How long a refused connection is retried (ms). Default: {@link refusedMs}. */
  readonly limitMs?: number | undefined;
  /** Monotonic milliseconds. */
  readonly now?: () => number;
  readonly pause?: (ms: number, signal: AbortSignal | undefined) => Promise<unknown>;
}

/**
 * Wraps a client to retry refused connections, which is safe for any call because nothing was sent. After {@link refusedMs} the call fails
 * with {@link EndpointGone}, and later calls fail immediately, so that a cleanup does not wait once per resource. A successful call resets
 * this.
 */
export function retryingRefusedConnections<Client extends object>(
  client: Client,
  {
    tell,
    onGone,
    limitMs = refusedMs,
    now = () => performance.now(),
    pause = (ms, signal) => sleep(ms, undefined, { signal }),
  }: RefusalOptions = {},
): Client {
  const plain = client as unknown as Sender;
  let outage: { readonly since: number } | undefined;
  const send: Sender['send'] = async (command, options) => {
    const startedAt = now();
    for (;;) {
      try {
        const answer = await plain.send(command, options);
        outage = undefined;
        return answer;
      } catch (error) {
        const endpoint = refusing(error);
        if (endpoint === undefined) throw error;
        if (outage === undefined) tell?.(endpoint);
        outage ??= { since: startedAt };
        if (now() - outage.since >= limitMs) throw giveUp(endpoint, onGone);
        await pause(pauseMs, options?.abortSignal);
      }
    }
  };
  // The SDK's paginators require an instance of the client class.
  return Object.create(client, { send: { value: send } }) as Client;
}

function giveUp(endpoint: string, onGone: RefusalOptions['onGone']): EndpointGone {
  const gone = new EndpointGone(endpoint);
  onGone?.(gone);
  return gone;
}

/** The address that refused a connection; undefined for any other error. */
function refusing(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error) || error.code !== 'ECONNREFUSED') return undefined;
  // A host name with several addresses fails with one error for each.
  const [first = error] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [error];
  const { address, port } = first as { readonly address?: unknown; readonly port?: unknown };
  return typeof address === 'string' ? `${address}:${String(port)}` : error.message;
}
