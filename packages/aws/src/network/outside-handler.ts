import { buildQueryString, type HttpRequest, HttpResponse } from '@smithy/core/protocols';
import type { Agent, Dispatcher } from 'undici';
import type { Environment } from './variables.js';
import { createProxyAgent } from './proxy-agent.js';

/** Hop-by-hop headers. They are not signed, and undici sets its own. */
const hopByHopHeaders = /^(expect|connection|transfer-encoding)$/i;

/** An AWS SDK request handler that uses the proxy and certificate authorities from the environment variables. */
export class OutsideHandler {
  readonly metadata = { handlerProtocol: 'http/1.1' } as const;
  readonly #environment: Environment;
  readonly #requestMs: number;
  #agent: Promise<Agent> | undefined;

  /** `requestMs` is the timeout for the response headers, and between two chunks of the body. A request may override it; 0 is none. */
  constructor(environment: Environment, requestMs: number) {
    this.#environment = environment;
    this.#requestMs = requestMs;
  }

  async handle(
    request: HttpRequest,
    {
      abortSignal,
      requestTimeout = this.#requestMs,
    }: { readonly abortSignal?: unknown; readonly requestTimeout?: number } = {},
  ): Promise<{ response: HttpResponse }> {
    const signal = abortSignal instanceof AbortSignal ? abortSignal : undefined;
    const { protocol, hostname, port, path, method } = request;
    const body = request.body as Dispatcher.DispatchOptions['body'];
    const query = buildQueryString(request.query);
    const origin = `${protocol}//${hostname}${port === undefined ? '' : `:${String(port)}`}`;
    try {
      const dispatcher = await (this.#agent ??= createProxyAgent(this.#environment));
      const answer = await dispatcher.request({
        origin,
        path: query === '' ? path : `${path}?${query}`,
        method,
        headers: Object.fromEntries(
          Object.entries(request.headers).filter(([name]) => !hopByHopHeaders.test(name)),
        ),
        body: body ?? null,
        headersTimeout: requestTimeout,
        bodyTimeout: requestTimeout,
        ...(signal === undefined ? {} : { signal }),
      });
      const headers = Object.entries(answer.headers).map(([name, value]) => [
        name,
        [value].flat().join(', '),
      ]);
      return {
        response: new HttpResponse({
          statusCode: answer.statusCode,
          headers: Object.fromEntries(headers) as Record<string, string>,
          body: answer.body,
        }),
      };
    } catch (error) {
      signal?.throwIfAborted();
      throw toSdkError(error, origin);
    }
  }

  destroy(): void {
    void this.#agent?.then((agent) => agent.destroy()).catch(() => undefined);
  }
}

/** Renames undici's errors, because the SDK decides by name whether to retry. */
function toSdkError(error: unknown, origin: string): unknown {
  if (!(error instanceof Error) || !('code' in error)) return error;
  if (/^UND_ERR_\w+_TIMEOUT$/.test(String(error.code))) {
    return Object.assign(new Error(`${origin} does not answer: ${error.message}`), { name: 'TimeoutError' });
  }
  // Do not pass on undici's abort error unchanged, because it would look as if the caller had cancelled the call.
  if (error.code === 'UND_ERR_ABORTED') {
    return Object.assign(new Error(`The proxy refuses the connection to ${origin}: ${error.message}`), {
      name: 'ProxyRefused',
    });
  }
  return error;
}
