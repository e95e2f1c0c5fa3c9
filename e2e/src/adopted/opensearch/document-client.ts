import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { request } from '../described/described-cluster.js';
import type { Client } from '../owners-traffic.js';

const found = z.object({
  hits: z.object({ hits: z.array(z.object({ _id: z.string(), _source: z.object({ value: z.string() }) })) }),
});

/** Sends an administrator's request to a node. */
export async function administer(
  address: string,
  method: string,
  path: string,
  body?: unknown,
): Promise<unknown> {
  const answer = await fetch(`http://${address}:9200${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: body === undefined ? null : JSON.stringify(body),
    signal: AbortSignal.timeout(120_000),
  });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return answer.json();
}

/** An application that writes documents to the index `orders`. */
export class DocumentClient implements Client {
  /** The documents by member. Each member answers from its own shards where it has them, so every copy is read. */
  readonly #copies = new Map<string, ReadonlyMap<string, string>>();

  async write(address: string, key: string): Promise<void> {
    await sleep(250);
    const headers = { 'content-type': 'application/json' };
    await request('PUT', `http://${address}:9200/orders/_doc/${key}`, headers, { value: btoa(key) });
  }

  async read(address: string, key: string): Promise<string | null> {
    if (!this.#copies.has(address)) {
      await administer(address, 'POST', '/orders/_refresh');
      const { hits } = found.parse(
        await request('GET', `http://${address}:9200/orders/_search?preference=_local&size=10000`, {}),
      );
      this.#copies.set(address, new Map(hits.hits.map(({ _id: id, _source: { value } }) => [id, value])));
    }
    return this.#copies.get(address)?.get(key) ?? null;
  }
}
