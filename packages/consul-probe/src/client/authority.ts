import type { CallOptions } from '@moult/member-probe';
import type { Transport } from '@moult/member-probe/internal';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';
import type { ClientOptions } from './client.js';
import { ConsulRefused } from './refused.js';

/** The public part of Consul's active CA. */
interface ObservedAuthority {
  /** The CA certificate, as PEM. */
  readonly certificate: string;
  /** The cluster's trust domain. A CA certificate for it must have the URI `spiffe://TRUSTDOMAIN`. */
  readonly trustDomain: string;
}

/**
 * A client for the CA with which Consul issues certificates to agents and services. The leader generates one by default.
 * https://developer.hashicorp.com/consul/api-docs/connect/ca
 */
export interface ConsulAuthority {
  /** The active CA, or null if there is none yet, or the service mesh is off. Needs no token. */
  current(more?: CallOptions): Promise<ObservedAuthority | null>;
  /** Whether Consul generated the CA (`made`) or an operator configured it. Needs `operator:write`. */
  origin(more?: CallOptions): Promise<'made' | 'configured'>;
  /** The name of the CA's provider, which is `consul` for the built-in one. Needs `operator:write`. */
  provider(more?: CallOptions): Promise<string>;
  /**
   * Replaces the built-in CA's certificate and key, and keeps its other settings. Agents get new certificates automatically, and earlier ones stay valid until they
   * expire. Needs `operator:write`.
   */
  replace(
    authority: { readonly certificate: string; readonly key: string },
    more?: CallOptions,
  ): Promise<void>;
}

/** The default request deadline (ms). It exceeds the 7 s for which Consul waits for a leader. */
const defaultDeadlineMs = 10_000;

const roots = z.object({
  TrustDomain: z.string().default(''),
  Roots: z.array(z.object({ Active: z.boolean(), RootCert: z.string() })).nullish(),
});

const configuration = z.object({
  Provider: z.string(),
  Config: z.looseObject({ PrivateKey: z.string().default(''), RootCert: z.string().default('') }).nullish(),
});

/** The API path of the CA configuration. */
const path = '/v1/connect/ca/configuration';

/** Creates a client for Consul's CA API on one agent. */
export function consulAuthority(transport: Transport, options: ClientOptions = {}): ConsulAuthority {
  const { token = null, deadlineMs = defaultDeadlineMs } = options;
  const caller: Caller = { transport, token, deadlineMs };
  const readConfiguration = (more: CallOptions): Promise<z.infer<typeof configuration>> =>
    askFor(caller, { ...more, method: 'GET', path }, configuration);
  return {
    current: async (more = {}) => {
      try {
        const told = await askFor(caller, { ...more, method: 'GET', path: '/v1/connect/ca/roots' }, roots);
        const active = told.Roots?.find(({ Active }) => Active);
        return active === undefined ? null : { certificate: active.RootCert, trustDomain: told.TrustDomain };
      } catch (error) {
        if (error instanceof ConsulRefused && /Connect must be enabled/.test(error.message)) return null;
        throw error;
      }
    },
    origin: async (more = {}) => {
      const { Provider, Config } = await readConfiguration(more);
      const isOwn =
        Provider === 'consul' && (Config?.PrivateKey ?? '') === '' && (Config?.RootCert ?? '') === '';
      return isOwn ? 'made' : 'configured';
    },
    provider: async (more = {}) => (await readConfiguration(more)).Provider,
    replace: async ({ certificate, key }, more = {}) => {
      const Config = { ...(await readConfiguration(more)).Config, PrivateKey: key, RootCert: certificate };
      const body = JSON.stringify({ Provider: 'consul', Config });
      await ask(caller, { ...more, method: 'PUT', path, body });
    },
  };
}
