import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';

/**
 * An application's client: writes one key, and reads it in base64 from a member's local data. `token` is Consul's ACL token; etcd ignores
 * it.
 */
export interface Client {
  write(address: string, key: string, token: string): Promise<void>;
  read(address: string, key: string, token: string): Promise<string | null>;
}

/** After this timeout (ms), a client tries another member. */
const timeoutMs = 2_000;

const coded = (text: string): string => Buffer.from(text).toString('base64');
const values = z.array(z.object({ Value: z.string() }));
const etcdRead = z.object({ kvs: z.array(z.object({ value: z.string() })).default([]) });
const etcdWritten = z.object({ header: z.object({ revision: z.string() }) });

/** A client for each service's HTTP API. Reads are local, because a quorum read proves nothing about a single member. */
const clients: Readonly<Record<'consul' | 'etcd', Client>> = {
  etcd: {
    write: async (address, key) => {
      etcdWritten.parse(
        await ask(`http://${address}:2379/v3/kv/put`, 'POST', { key: coded(key), value: coded(key) }),
      );
    },
    read: async (address, key) => {
      const question = { key: coded(key), serializable: true };
      const { kvs } = etcdRead.parse(await ask(`http://${address}:2379/v3/kv/range`, 'POST', question));
      return kvs[0]?.value ?? null;
    },
  },
  consul: {
    write: async (address, key, token) => {
      const isWritten = await ask(`http://${address}:8500/v1/kv/${key}`, 'PUT', key, token);
      if (isWritten !== true) throw new Error(`${key} was not written`);
    },
    read: async (address, key, token) => {
      const found = values.parse(
        await ask(`http://${address}:8500/v1/kv/${key}?stale`, 'GET', undefined, token),
      );
      return found[0]?.Value ?? null;
    },
  },
};

/**
 * A simulated application of an adopted cluster. It writes one key after another to any member that accepts it, and records the
 * acknowledged writes.
 */
export class OwnersTraffic implements AsyncDisposable {
  /** When each write was acknowledged (ms since the epoch). */
  readonly times: number[] = [];
  readonly #client: Client;
  readonly #addresses: readonly string[];
  readonly #acknowledged: string[] = [];
  readonly #token: string;
  readonly #writing: Promise<void>;
  #isOver = false;

  constructor(service: Client | 'consul' | 'etcd', addresses: readonly string[], token = '') {
    this.#client = typeof service === 'string' ? clients[service] : service;
    this.#addresses = addresses;
    this.#token = token;
    this.#writing = this.#write();
  }

  /** How many writes were acknowledged so far. */
  get writes(): number {
    return this.#acknowledged.length;
  }

  /** Waits until the newly created cluster accepts writes. */
  async served(): Promise<void> {
    while (this.writes < 10) await sleep(200);
  }

  /** Stops writing, and returns the acknowledged keys that a member lacks, as `key on address`. */
  async lost(): Promise<readonly string[]> {
    await this[Symbol.asyncDispose]();
    const each = this.#addresses.map(async (address) => {
      const lost: string[] = [];
      for (const key of this.#acknowledged)
        if ((await this.#client.read(address, key, this.#token)) !== coded(key))
          lost.push(`${key} on ${address}`);
      return lost;
    });
    return (await Promise.all(each)).flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#writing;
  }

  async #write(): Promise<void> {
    let at = 0;
    for (let count = 0; !this.#isOver; count += 1) {
      const key = `application-${String(count)}`;
      const address = this.#addresses[at % this.#addresses.length] ?? '';
      try {
        await this.#client.write(address, key, this.#token);
        this.#acknowledged.push(key);
        this.times.push(Date.now());
      } catch {
        at += 1;
      }
      await sleep(50);
    }
  }
}

/** Counts the writes acknowledged while each node was down, by following the upgrade's output. */
export function writesWhileOut({ writes }: { readonly writes: () => number }): {
  readonly counts: readonly number[];
  readonly onLine: (line: string) => void;
} {
  const counts: number[] = [];
  let before: number | null = null;
  const onLine = (line: string): void => {
    if (/ take-down +✓/.test(line)) before = writes();
    if (!/ start-service +✓/.test(line) || before === null) return;
    counts.push(writes() - before);
    before = null;
  };
  return { counts, onLine };
}

async function ask(url: string, method: string, body?: unknown, token = ''): Promise<unknown> {
  const asked = {
    method,
    headers: token === '' ? {} : { 'X-Consul-Token': token },
    signal: AbortSignal.timeout(timeoutMs),
    ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  };
  const answer = await fetch(url, asked);
  if (answer.status === 404) return [];
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}
