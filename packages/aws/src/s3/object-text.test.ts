import { createServer } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { Objects } from './objects.js';

test('an oversized object is refused by name, and not read', async () => {
  const server = createServer((_request, response) => {
    // The body never ends, so reading it would hang.
    response.writeHead(200, { 'content-length': 64 * 1024 * 1024 + 1, etag: '"1"' });
    response.write('{');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const s3 = new S3Client({
    region: 'us-east-1',
    endpoint: `http://127.0.0.1:${String(port)}`,
    forcePathStyle: true,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
  const reading = new Objects(s3, { bucket: 'state', prefix: 'moult/' }).read('current.json');
  await expect(reading).rejects.toThrow('s3://state/moult/current.json is longer than 64 MiB');
  // The server can close only if the client has released the connection.
  await new Promise((resolve) => server.close(resolve));
  s3.destroy();
});
