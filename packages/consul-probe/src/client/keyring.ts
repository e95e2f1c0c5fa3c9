import type { CallOptions } from '@moult/member-probe';
import type { Transport } from '@moult/member-probe/internal';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';
import type { ClientOptions } from './client.js';

/** The keys of one gossip pool: a datacenter's LAN pool, or the WAN pool. */
export interface GossipRing {
  /** The pool's display name, such as `LAN of prod`. */
  readonly name: string;
  /** The number of live agents in the pool. */
  readonly agents: number;
  /** For each key, the number of agents that have it. */
  readonly keys: ReadonlyMap<string, number>;
  /** The primary keys, with which agents encrypt; several only during a rotation. Consul before 1.10 does not report them. */
  readonly inUse?: readonly string[];
}

/**
 * A client of the gossip keyring. One server applies each change to all agents, and the call rejects with `ConsulRefused` if any agent
 * fails. Errors never contain keys. https://developer.hashicorp.com/consul/api-docs/operator/keyring
 */
export interface ConsulKeyring {
  rings(more?: CallOptions): Promise<readonly GossipRing[]>;
  /** Installs a key, so that every agent accepts messages encrypted with it. Idempotent. */
  install(key: string, more?: CallOptions): Promise<void>;
  /** Makes a key the primary one on every agent. All agents must have it installed. */
  use(key: string, more?: CallOptions): Promise<void>;
  /** Removes a key from every agent. Consul refuses to remove the primary key. */
  remove(key: string, more?: CallOptions): Promise<void>;
}

/** The default deadline of a keyring request (ms). Consul waits for all agents to respond, which takes seconds in a pool of hundreds. */
const defaultDeadlineMs = 30_000;

/**
 * The schema of a map from gossip keys to agent counts. It avoids `z.record`, whose errors would include the property name, which here is a
 * secret key.
 */
const keysSchema = z.custom<Readonly<Record<string, unknown>>>(
  (keys) => typeof keys === 'object' && keys !== null,
);

const rings: z.ZodType<readonly GossipRing[]> = z.array(
  z
    .object({
      WAN: z.boolean(),
      Datacenter: z.string(),
      Keys: keysSchema,
      PrimaryKeys: keysSchema.nullish(),
      NumNodes: z.int(),
    })
    .transform(({ WAN, Datacenter, Keys, PrimaryKeys, NumNodes }) => ({
      name: `${WAN ? 'WAN' : 'LAN'} of ${Datacenter}`,
      agents: NumNodes,
      keys: new Map(Object.entries(Keys).map(([key, count]) => [key, Number(count)])),
      ...(PrimaryKeys == null ? {} : { inUse: Object.keys(PrimaryKeys) }),
    })),
);

/** Creates a keyring client for one server. */
export function consulKeyring(transport: Transport, options: ClientOptions = {}): ConsulKeyring {
  const { token = null, deadlineMs = defaultDeadlineMs } = options;
  const caller: Caller = { transport, token, deadlineMs };
  const path = '/v1/operator/keyring';
  const change =
    (method: 'POST' | 'PUT' | 'DELETE') =>
    async (key: string, more: CallOptions = {}): Promise<void> => {
      await ask(caller, { ...more, method, path, body: JSON.stringify({ Key: key }) });
    };
  return {
    rings: (more = {}) => askFor(caller, { ...more, method: 'GET', path }, rings),
    install: change('POST'),
    use: change('PUT'),
    remove: change('DELETE'),
  };
}
