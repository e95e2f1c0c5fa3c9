import { awaitUnlessAborted } from '../ask/until-aborted.js';

/** A connected client, or the reason why connecting failed. After such a failure, the request is known not to have been sent. */
export type ClientOrError<Client> =
  | { readonly kind: 'client'; readonly client: Client }
  | { readonly kind: 'none'; readonly because: string };

/** Caches the client of one node while it works, because finding the node's instance costs a call to the cloud API. */
export class MemberClients<Client> {
  readonly #node: string;
  readonly #connect: (node: string) => Promise<Client>;
  #current: Promise<Client> | null = null;

  constructor(node: string, connect: (node: string) => Promise<Client>) {
    this.#node = node;
    this.#connect = connect;
  }

  /** The current client or a new one; `none` if connecting fails or the signal aborts first. */
  async client(signal: AbortSignal): Promise<ClientOrError<Client>> {
    const current = (this.#current ??= this.#open());
    try {
      return { kind: 'client', client: await awaitUnlessAborted(current, signal) };
    } catch (error) {
      return { kind: 'none', because: String(error) };
    }
  }

  /** Discards a client that got no response, because the node's instance may have been replaced. */
  drop(client: Client): void {
    const current = this.#current;
    current
      ?.then((one) => {
        if (one === client && this.#current === current) this.#current = null;
      })
      // Ignore a failure to connect, because `#open` has already removed that client from the cache.
      .catch(() => undefined);
  }

  #open(): Promise<Client> {
    const opening = this.#connect(this.#node);
    opening.catch(() => {
      if (this.#current === opening) this.#current = null;
    });
    return opening;
  }
}
