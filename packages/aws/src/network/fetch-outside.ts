import { type Environment, variable } from './variables.js';
import { hasProxySettings, createProxyAgent } from './proxy-agent.js';

/** `fetch` with the proxy and certificate authorities from the environment variables. */
export async function fetchOutside(
  url: string,
  { signal }: { readonly signal?: AbortSignal } = {},
  environment: Environment = process.env,
): Promise<Response> {
  const init = signal === undefined ? {} : { signal };
  // If NODE_USE_ENV_PROXY is set, newer Node.js versions apply the proxy variables themselves, with rules that differ from Moult's.
  const isLeftToNode = variable(environment, 'NODE_USE_ENV_PROXY') === undefined;
  if (isLeftToNode && !hasProxySettings(environment)) return fetch(url, init);
  const [undici, dispatcher] = await Promise.all([import('undici'), createProxyAgent(environment)]);
  // undici's `Response` is compatible with Node's, which is an older copy of it.
  return undici.fetch(url, { ...init, dispatcher });
}

/** Like {@link fetchOutside}, but ignores the proxy variables. */
export function fetchDirectly(
  url: string,
  init: { readonly signal?: AbortSignal } = {},
  environment: Environment = process.env,
): Promise<Response> {
  const names = Object.entries(environment).filter(([name]) => !/^(https?|all)_proxy$/i.test(name));
  return fetchOutside(url, init, Object.fromEntries(names));
}
