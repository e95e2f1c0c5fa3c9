import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { createCertificates } from './endpoint-certificate.js';
import { createProxy } from './endpoint-proxy.js';

async function listen(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test('one port serves HTTP, and HTTPS with a certificate for its address', async () => {
  const certify = createCertificates();
  const echo = await listen(createServer((incoming, response) => incoming.pipe(response)));
  const port = await listen(createProxy(echo, await certify('127.0.0.1')));
  const body = 'x'.repeat(1_000_000);
  const put = async (address: string) => {
    const { cert: ca } = await certify(address);
    const sent = request({ host: '127.0.0.1', port, method: 'PUT', ca, agent: false }).end(body);
    return text((await once(sent, 'response'))[0] as IncomingMessage);
  };
  expect(await put('127.0.0.1')).toBe(body);
  await expect(put('127.0.0.2')).rejects.toThrow('certificate');
  expect(await (await fetch(`http://127.0.0.1:${port}`, { method: 'PUT', body })).text()).toBe(body);
});
