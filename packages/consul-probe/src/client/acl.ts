import { type CallOptions, parseAnswer } from '@moult/member-probe';
import type { Transport } from '@moult/member-probe/internal';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';
import type { ClientOptions } from './client.js';
import { ConsulRefused } from './refused.js';

/** A token as Consul lists it, without its secret. */
interface AclToken {
  readonly accessor: string;
  readonly description: string;
  /** The creation time (ISO 8601). */
  readonly made: string;
  /** The names of its policies; absent if it has none. */
  readonly policies?: readonly string[];
}

/** A client of Consul's ACL API on one agent. Errors never contain secrets. https://developer.hashicorp.com/consul/api-docs/acl */
export interface ConsulAcl {
  /** Whether ACLs are enabled on this agent, whatever the default policy. */
  isOn(more?: CallOptions): Promise<boolean>;
  /** Whether this agent refuses requests without a token. */
  asks(more?: CallOptions): Promise<boolean>;
  /** The resources among these that this client's token is known to be unable to write. Changes nothing. */
  listDeniedWrites(
    wanted: readonly { readonly resource: string; readonly name?: string }[],
    more?: CallOptions,
  ): Promise<readonly string[]>;
  /** Creates a policy, or replaces its rules. */
  setPolicy(policy: { readonly name: string; readonly rules: string }, more?: CallOptions): Promise<void>;
  /** Deletes a policy if it exists. */
  deletePolicy(name: string, more?: CallOptions): Promise<void>;
  tokens(more?: CallOptions): Promise<readonly AclToken[]>;
  /** The accessor of this client's token, or null if Consul does not know the token. */
  ownAccessor(more?: CallOptions): Promise<string | null>;
  /** The secret of a token. Needs `acl:write`. */
  secretOf(accessor: string, more?: CallOptions): Promise<string>;
  /** Creates a token with this secret and one policy, whose name becomes the description. An existing token is left unchanged. */
  makeToken(wanted: { readonly policy: string; readonly secret: string }, more?: CallOptions): Promise<void>;
  /** Deletes a token if it exists. */
  deleteToken(accessor: string, more?: CallOptions): Promise<void>;
}

/** The default request deadline (ms). It exceeds the 7 s for which Consul waits for a leader. */
const defaultDeadlineMs = 10_000;

const policies = z.array(z.object({ ID: z.string(), Name: z.string() }));

const accessor = z.object({ AccessorID: z.string() });

const revealed = z.object({ SecretID: z.string() });

const authorizations = z.array(z.object({ Resource: z.string(), Allow: z.boolean() }));

const tokens: z.ZodType<readonly AclToken[]> = z.array(
  z
    .object({
      AccessorID: z.string(),
      Description: z.string().default(''),
      CreateTime: z.string().default(''),
      Policies: z.array(z.object({ Name: z.string() })).nullish(),
    })
    .transform(({ AccessorID, Description, CreateTime, Policies }) => ({
      accessor: AccessorID,
      description: Description,
      made: CreateTime,
      ...(Policies && { policies: Policies.map(({ Name }) => Name) }),
    })),
);

/** Creates an ACL client for one agent. Changes need a token with `acl:write`. */
export function consulAcl(transport: Transport, options: ClientOptions = {}): ConsulAcl {
  const { token = null, deadlineMs = defaultDeadlineMs } = options;
  const caller: Caller = { transport, token, deadlineMs };
  const nobody: Caller = { transport, token: null, deadlineMs };
  const idOf = async (name: string, more: CallOptions): Promise<string | undefined> => {
    const all = await askFor(caller, { ...more, method: 'GET', path: '/v1/acl/policies' }, policies);
    return all.find((one) => one.Name === name)?.ID;
  };
  return {
    isOn: async (more = {}) => {
      // An agent without ACLs responds 401. With ACLs it responds 403 or 200.
      const refusal = await catchRefusal(ask(nobody, { ...more, method: 'GET', path: '/v1/acl/token/self' }));
      return refusal?.status !== 401;
    },
    asks: async (more = {}) => {
      const refusal = await catchRefusal(ask(nobody, { ...more, method: 'GET', path: '/v1/agent/self' }));
      return refusal?.status === 403;
    },
    listDeniedWrites: (wanted, more = {}) => listDeniedWrites(caller, wanted, more),
    setPolicy: async ({ name, rules }, more = {}) => {
      const id = await idOf(name, more);
      const path = id === undefined ? '/v1/acl/policy' : `/v1/acl/policy/${id}`;
      await ask(caller, { ...more, method: 'PUT', path, body: JSON.stringify({ Name: name, Rules: rules }) });
    },
    deletePolicy: async (name, more = {}) => {
      const id = await idOf(name, more);
      if (id !== undefined) await ask(caller, { ...more, method: 'DELETE', path: `/v1/acl/policy/${id}` });
    },
    tokens: (more = {}) => askFor(caller, { ...more, method: 'GET', path: '/v1/acl/tokens' }, tokens),
    ownAccessor: async (more = {}) => {
      try {
        const own = await askFor(caller, { ...more, method: 'GET', path: '/v1/acl/token/self' }, accessor);
        return own.AccessorID;
      } catch (error) {
        if (error instanceof ConsulRefused && /ACL not found/.test(error.message)) return null;
        throw error;
      }
    },
    secretOf: async (id, more = {}) =>
      (await askFor(caller, { ...more, method: 'GET', path: `/v1/acl/token/${id}` }, revealed)).SecretID,
    makeToken: async ({ policy, secret }, more = {}) => {
      const body = JSON.stringify({ SecretID: secret, Description: policy, Policies: [{ Name: policy }] });
      const refusal = await catchRefusal(
        ask(caller, { ...more, method: 'PUT', path: '/v1/acl/token', body }),
      );
      if (refusal !== null && !/already in use/.test(refusal.message)) throw refusal;
    },
    deleteToken: async (accessor, more = {}) => {
      const path = `/v1/acl/token/${accessor}`;
      const refusal = await catchRefusal(ask(caller, { ...more, method: 'DELETE', path }));
      // For a missing token, older versions respond 200 and newer ones 404. "ACL not found" with 403 refers to the caller's own token.
      if (refusal !== null && refusal.status !== 404) throw refusal;
    },
  };
}

/** Consul's web UI uses this endpoint, which exists since 1.7 and is not documented. */
async function listDeniedWrites(
  caller: Caller,
  wanted: Parameters<ConsulAcl['listDeniedWrites']>[0],
  more: CallOptions,
): Promise<readonly string[]> {
  const body = JSON.stringify(
    wanted.map(({ resource, name }) => ({ Resource: resource, Segment: name, Access: 'write' })),
  );
  const answer = await ask(caller, {
    ...more,
    method: 'POST',
    path: '/v1/internal/acl/authorize',
    body,
    accept: [404],
  });
  // A version without the endpoint cannot tell.
  if (answer.status === 404) return [];
  return parseAnswer(answer, authorizations).flatMap(({ Resource, Allow }) => (Allow ? [] : Resource));
}

async function catchRefusal(asked: Promise<unknown>): Promise<ConsulRefused | null> {
  try {
    await asked;
    return null;
  } catch (error) {
    if (error instanceof ConsulRefused) return error;
    throw error;
  }
}
