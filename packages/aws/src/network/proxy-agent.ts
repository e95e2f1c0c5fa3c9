import type { Agent } from 'undici';
import { authoritiesOf } from './authorities.js';
import { proxyFor } from './proxy-for.js';
import { type Environment, variable } from './variables.js';

/** The connect timeout (ms), after which the network counts as unreachable. */
const connectMs = 3_000;

/** Whether the environment sets a proxy or a CA bundle. If not, Node's default HTTP stack is used. */
export function hasProxySettings(environment: Environment): boolean {
  return Object.keys(environment).some(
    (name) => /^((https?|all)_proxy|AWS_CA_BUNDLE)$/i.test(name) && variable(environment, name) !== undefined,
  );
}

/**
 * An undici agent that applies the environment's proxy rules per host, and its certificate authorities. undici is loaded on demand, so that
 * commands without a proxy start faster.
 */
export async function createProxyAgent(environment: Environment): Promise<Agent> {
  const { Agent, Pool, ProxyAgent } = await import('undici');
  const authorities = authoritiesOf(environment);
  const tls = authorities === undefined ? {} : { ca: [...authorities] };
  // The request handler declares HTTP/1.1, whereas undici would negotiate HTTP/2.
  const allowH2 = false;
  return new Agent({
    factory: (origin) => {
      const proxy = proxyFor(new URL(origin), environment);
      if (proxy === null) return new Pool(origin, { allowH2, connect: { timeout: connectMs, ...tls } });
      // Do not tunnel plain HTTP, because proxies often deny CONNECT to port 80.
      return new ProxyAgent({ uri: proxy.href, allowH2, proxyTunnel: false, requestTls: tls, proxyTls: tls });
    },
  });
}
