import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { onlyByProxy } from '../testing/proxy.js';
import { fetchUrl } from './fetch-url.js';

const limits = { answerMs: 30_000, silenceMs: 30_000, bytes: 1000 };

/** A server on loopback for one test. */
async function serving(answer: RequestListener): Promise<{ readonly url: string } & AsyncDisposable> {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool.zip`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}

test('a file is downloaded byte for byte', async () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, index) => index));
  await using server = await serving((_request, response) => void response.end(bytes));
  expect(await fetchUrl(server)).toEqual(bytes);
});

test('a download uses the configured proxy', async () => {
  await using proxy = await onlyByProxy('an archive');
  const url = 'http://releases.test/tool.zip';
  expect((await fetchUrl({ url })).toString()).toBe('an archive');
  expect(proxy.seen).toEqual([url]);
});

test('a closed port counts as unreachable', async () => {
  const { url } = await serving(() => undefined).then(async (server) => {
    await server[Symbol.asyncDispose]();
    return server;
  });
  await expect(fetchUrl({ url })).rejects.toThrow(/tool\.zip does not answer \(connect ECONNREFUSED/);
});

test('a status other than 200 is reported', async () => {
  await using server = await serving((_request, response) => void response.writeHead(404).end());
  await expect(fetchUrl(server)).rejects.toThrow(/tool\.zip answers 404$/);
});

test('a server that never responds times out', async () => {
  await using server = await serving(() => undefined);
  await expect(fetchUrl(server, undefined, { ...limits, answerMs: 300 })).rejects.toThrow(
    /tool\.zip timed out: no answer for 0\.3 s$/,
  );
});

test('a download that stalls halfway times out', async () => {
  await using stalled = await serving((_request, response) => void response.write('half'));
  await expect(fetchUrl(stalled, undefined, { ...limits, silenceMs: 1000 })).rejects.toThrow(
    /timed out: no data after 4 bytes for 1 s$/,
  );
});

test('a slow download does not time out', async () => {
  await using slow = await serving((_request, response) => {
    let sent = 0;
    const timer = setInterval(() => {
      response.write('x');
      sent += 1;
      if (sent < 6) return;
      clearInterval(timer);
      response.end();
    }, 500);
  });
  // The download takes longer than the idle timeout in total, but each pause between chunks is far shorter, so a busy host cannot fail the
  // test.
  const bytes = await fetchUrl(slow, undefined, { ...limits, silenceMs: 2500 });
  expect(bytes.toString()).toBe('xxxxxx');
});

test('a connection that closes halfway fails the download', async () => {
  await using server = await serving((_request, response) => {
    response.writeHead(200, { 'content-length': '100' });
    response.write('half', () => response.destroy());
  });
  await expect(fetchUrl(server)).rejects.toThrow(/tool\.zip does not answer/);
});

test('an oversized download is refused, even without a Content-Length', async () => {
  await using server = await serving((_request, response) => {
    response.write(Buffer.alloc(600));
    response.end(Buffer.alloc(600));
  });
  await expect(fetchUrl(server, undefined, limits)).rejects.toThrow('exceeds the download size limit');
});

test('an interrupt is not reported as unreachable', async () => {
  await using server = await serving(() => undefined);
  const signal = AbortSignal.abort(new Error('interrupted'));
  await expect(fetchUrl(server, signal)).rejects.toThrow('interrupted');
});
