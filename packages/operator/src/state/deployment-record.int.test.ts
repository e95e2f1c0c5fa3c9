import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import { expect, onTestFinished, test } from 'vitest';
import { resolved } from '../testing/definitions.js';
import { readStoredSource, writeDeployment } from './deployment-record.js';

/** Stores objects, and reads uploads at 5 Mbit/s. */
function slowBucket(): RequestListener {
  const objects = new Map<string, Buffer>();
  const serve = async (...[request, response]: Parameters<RequestListener>): Promise<void> => {
    const [path = ''] = (request.url ?? '').split('?');
    const chunks: Buffer[] = [];
    for await (const chunk of request as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      await sleep((chunk.length * 8) / 5_000);
    }
    if (request.method === 'PUT') objects.set(path, Buffer.concat(chunks));
    else if (!objects.has(path))
      return void response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>');
    response.end(request.method === 'GET' ? objects.get(path) : undefined);
  };
  return (request, response) => void serve(request, response).catch(() => undefined);
}

test('a large file of an image is recorded over an uplink of 5 Mbit/s', async () => {
  const server = createServer(slowBucket()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const clients = newClients({ endpoint, region: 'us-east-1', credentials });
  onTestFinished(() => {
    closeClients(clients);
    server.close().closeAllConnections();
  });
  const records = { s3: clients.s3, place: { bucket: 'state', prefix: 'kv/' } };
  const [sha256, exporter] = ['e'.repeat(64), randomBytes(6 * 1024 * 1024)];
  const files = [{ from: 'exporter', to: '/opt/exporter', mode: 0o755, sha256 }];
  const definition = resolved('3.5.16', { image: { ...resolved().image, files } });
  const current = { definition, imageId: 'ami-1' };
  const record = { version: 1, current, previous: null, direction: 'forward' } as const;
  await writeDeployment(records, record, new Map([[sha256, exporter]]));
  const { contents } = await readStoredSource(records, definition);
  expect(contents.get(sha256)?.equals(exporter)).toBe(true);
}, 120_000);
