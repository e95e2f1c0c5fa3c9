import { type Environment, variable } from './variables.js';
import { hasProxySettings, proxyAgent } from './proxy-agent.js';

/** `fetch`, by the proxy and with the certificate authorities that the environment names. */
export async function fetchOutside(
  url: string,
  { signal }: { readonly signal?: AbortSignal } = {},
  environment: Environment = process.env,
): Promise<Response> {
  const init = signal === undefined ? {} : { signal };
  // With this variable newer versions of Node.js go by a proxy on their own, and know other rules for it.
  const isLeftToNode = variable(environment, 'NODE_USE_ENV_PROXY') === undefined;
  if (isLeftToNode && !hasProxySettings(environment)) return fetch(url, init);
  const [undici, dispatcher] = await Promise.all([import('undici'), proxyAgent(environment)]);
  // The same class as Node's own, which is an older copy of it.
  return undici.fetch(url, { ...init, dispatcher });
}

/** The same without a proxy, whatever the environment names. */
export function fetchDirectly(
  url: string,
  init: { readonly signal?: AbortSignal } = {},
  environment: Environment = process.env,
): Promise<Response> {
  const names = Object.entries(environment).filter(([name]) => !/^(https?|all)_proxy$/i.test(name));
  return fetchOutside(url, init, Object.fromEntries(names));
}
