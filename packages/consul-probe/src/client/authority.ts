import type { CallOptions, Transport } from '@moult/member-probe';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';
import type { ClientOptions } from './client.js';

/** The public part of Consul's active CA. */
interface AuthoritySeen {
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
  /** The active CA, or null if there is none yet. Needs no token. */
  current(more?: CallOptions): Promise<AuthoritySeen | null>;
  /** Whether Consul generated the CA (`made`) or an operator configured it. Needs `operator:write`. */
  origin(more?: CallOptions): Promise<'made' | 'configured'>;
  /**
   * Replaces the CA with this PEM certificate and key. Agents get new certificates automatically, and earlier ones stay valid until they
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
  Config: z.object({ PrivateKey: z.string().default(''), RootCert: z.string().default('') }).nullish(),
});

/** The API path of the CA configuration. */
const path = '/v1/connect/ca/configuration';

/** Creates a client for Consul's CA API on one agent. */
export function consulAuthority(transport: Transport, options: ClientOptions = {}): ConsulAuthority {
  const { token = null, deadlineMs = defaultDeadlineMs } = options;
  const caller: Caller = { transport, token, deadlineMs };
  return {
    current: async (more = {}) => {
      const told = await askFor(caller, { ...more, method: 'GET', path: '/v1/connect/ca/roots' }, roots);
      const active = told.Roots?.find(({ Active }) => Active);
      return active === undefined ? null : { certificate: active.RootCert, trustDomain: told.TrustDomain };
    },
    origin: async (more = {}) => {
      const { Provider, Config } = await askFor(caller, { ...more, method: 'GET', path }, configuration);
      const isOwn =
        Provider === 'consul' && (Config?.PrivateKey ?? '') === '' && (Config?.RootCert ?? '') === '';
      return isOwn ? 'made' : 'configured';
    },
    replace: async ({ certificate, key }, more = {}) => {
      const Config = { PrivateKey: key, RootCert: certificate };
      const body = JSON.stringify({ Provider: 'consul', Config });
      await ask(caller, { ...more, method: 'PUT', path, body });
    },
  };
}
