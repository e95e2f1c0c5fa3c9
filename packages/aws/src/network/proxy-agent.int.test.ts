import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterEach, expect, test, vi } from 'vitest';
import { closeClients, newClients } from '../calls/clients.js';
import { failureOf } from '../calls/failure-of.js';
import { readCallerIdentity } from '../environment/account.js';
import { startProxy } from '../testing/proxy.js';
import { fetchOutside } from './fetch-outside.js';

const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
const identity =
  '<GetCallerIdentityResponse><GetCallerIdentityResult><Account>123456789012</Account><Arn>arn</Arn></GetCallerIdentityResult></GetCallerIdentityResponse>';

afterEach(() => vi.unstubAllEnvs());

test('SDK requests and responses go through the proxy from the environment', async () => {
  const stored: string[] = [];
  await using proxy = await startProxy((request, response) => {
    if (request.method !== 'PUT') {
      response.end(request.method === 'GET' ? 'kept' : identity);
      return;
    }
    request.setEncoding('utf8').on('data', (text: string) => stored.push(text));
    request.on('end', () => response.end());
  });
  vi.stubEnv('HTTP_PROXY', proxy.url);
  const clients = newClients({ endpoint: 'http://cloud.test', region: 'us-east-1', credentials });
  expect((await readCallerIdentity(clients.sts)).account).toBe('123456789012');
  const at = { Bucket: 'state', Key: 'a b' };
  await clients.s3.send(new PutObjectCommand({ ...at, Body: 'hello' }));
  const { Body } = await clients.s3.send(new GetObjectCommand(at));
  expect(await Body?.transformToString()).toBe('kept');
  closeClients(clients);
  expect(stored.join('')).toContain('hello');
  expect(proxy.seen[0]).toBe('POST http://cloud.test/');
  expect(proxy.seen[1]).toContain('PUT http://cloud.test/state/a%20b');
});

test('a local cloud is called directly', async () => {
  await using proxy = await startProxy((_request, response) => response.end('from the proxy'));
  await using cloud = await startProxy((_request, response) => response.end(identity));
  vi.stubEnv('HTTP_PROXY', proxy.url);
  const clients = newClients({ endpoint: cloud.url, region: 'us-east-1', credentials });
  expect((await readCallerIdentity(clients.sts)).account).toBe('123456789012');
  closeClients(clients);
  expect(proxy.seen).toEqual([]);
});

test('a proxy’s refusal is reported, and nothing is sent', async () => {
  await using proxy = await startProxy((_request, response) => response.end());
  vi.stubEnv('HTTPS_PROXY', proxy.url);
  const clients = newClients({ endpoint: 'https://cloud.test', region: 'us-east-1', credentials });
  const error: unknown = await readCallerIdentity(clients.sts).catch((reason: unknown) => reason);
  closeClients(clients);
  expect(failureOf(error).because).toMatch(/\bproxy\b.* https:\/\/cloud\.test/);
});

test('a tunnel accepts only a server certificate signed by a CA in AWS_CA_BUNDLE', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-ca-'));
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
  const name = ['-subj', '/CN=cloud.test', '-addext', 'subjectAltName=DNS:cloud.test'];
  const files = ['-keyout', key, '-out', cert, '-days', '2', '-nodes'];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', ...files, ...name], { stdio: 'ignore' });
  const answer = (_request: IncomingMessage, response: ServerResponse): void => void response.end(identity);
  // The server offers HTTP/2 but cannot speak it, so a client that accepts the offer fails.
  const ALPNProtocols = ['h2', 'http/1.1'];
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert), ALPNProtocols }, answer);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  await using proxy = await startProxy(answer, (server.address() as AddressInfo).port);
  const HTTPS_PROXY = proxy.url;
  await expect(fetchOutside('https://cloud.test/x', {}, { HTTPS_PROXY })).rejects.toThrow('fetch failed');
  const answered = await fetchOutside('https://cloud.test/x', {}, { HTTPS_PROXY, AWS_CA_BUNDLE: cert });
  expect(await answered.text()).toBe(identity);
  expect(proxy.seen.at(-1)).toBe('CONNECT cloud.test:443');
  vi.stubEnv('HTTPS_PROXY', proxy.url);
  vi.stubEnv('AWS_CA_BUNDLE', cert);
  const clients = newClients({ endpoint: 'https://cloud.test', region: 'us-east-1', credentials });
  expect((await readCallerIdentity(clients.sts)).account).toBe('123456789012');
  closeClients(clients);
  server.closeAllConnections();
  server.close();
  await rm(folder, { recursive: true });
});
