import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { execa } from 'execa';
import { onTestFinished, vi } from 'vitest';
import { createFolder } from './archives.js';

/** A response without a body, such as a redirect. */
export interface EmptyResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The responses of a publisher's sites, by URL. */
export type Responses = Readonly<Record<string, Buffer | string | EmptyResponse>>;

/**
 * Serves HTTPS sites under their real names until the test ends, and returns the list of requested URLs. A proxy on loopback ends every
 * tunnel itself, so that no request leaves this process.
 */
export async function serveSites(
  responses: Responses,
  missing: EmptyResponse = { status: 404 },
): Promise<readonly string[]> {
  const pem = await issueCertificate(Object.keys(responses));
  const pair = await readFile(pem);
  const requested: string[] = [];
  const sites = createHttpsServer({ key: pair, cert: pair }, ({ headers, url = '' }, response) => {
    // S3 reads a plus sign in a path as a space.
    const address = `https://${headers.host ?? ''}${decodeURIComponent(url.replaceAll('+', ' '))}`;
    requested.push(address);
    const found = responses[address] ?? missing;
    response.setHeader('connection', 'close');
    if (typeof found === 'string' || Buffer.isBuffer(found)) response.end(found);
    else response.writeHead(found.status, found.headers).end();
  });
  const proxy = createServer((_, response) => response.writeHead(403).end());
  proxy.on('connect', (_, socket: Duplex) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    sites.emit('connection', socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');

  const { port } = proxy.address() as AddressInfo;
  for (const name of Object.keys(process.env).filter((one) => /_proxy$/i.test(one)))
    vi.stubEnv(name, undefined);
  vi.stubEnv('ALL_PROXY', `http://127.0.0.1:${String(port)}`);
  vi.stubEnv('AWS_CA_BUNDLE', pem);
  vi.stubGlobal('fetch', () => Promise.reject(new Error('The request ignored the proxy.')));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    vi.unstubAllGlobals();
    proxy.close();
  });
  return requested;
}

/** Returns the path of a self-signed certificate for the hosts of these URLs, with its key. */
async function issueCertificate(urls: readonly string[]): Promise<string> {
  const path = join(await createFolder(), 'sites.pem');
  const names = [...new Set(urls.map((url) => `DNS:${new URL(url).host}`))].join(',');
  await execa`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${path} -out ${path}
    -subj /CN=publishers -addext subjectAltName=${names}`;
  return path;
}
