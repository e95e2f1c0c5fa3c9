import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { describedService } from '../service.js';
import { described } from '../test-support/ledger.js';

const { signal } = new AbortController();

const keyValue = {
  write: { put: '/keys/{key}', json: { value: '{value}' } },
  read: { get: '/keys/{key}', status: [200, 404], value: 'answer.value' },
  delete: { delete: '/keys/{key}' },
};

/** A client of a store on loopback, which answers every request with `status` if that is given. */
async function openTarget(status?: number) {
  const bodies = new Map<string, string>();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { method, url = '' } = request;
      if (method === 'PUT') bodies.set(url, body);
      if (method === 'DELETE') bodies.delete(url);
      response.writeHead(status ?? (method === 'GET' && !bodies.has(url) ? 404 : 200));
      response.end(bodies.get(url) ?? '{}');
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  const { port } = server.address() as AddressInfo;
  const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
  const connection: ClusterConnection = {
    nodes: ['a'],
    now: Date.now,
    forward: () => Promise.resolve(dial),
    secrets: () => Promise.resolve(new Map()),
    adopted: {
      endpoint: () => Promise.resolve({ address: { scheme: 'http', host: '127.0.0.1', port }, dial }),
    },
  };
  const workload = await describedService(described({ keyValue })).adoption?.workload?.();
  if (workload === undefined) throw new Error('the description has no workload');
  return workload.target('a', connection);
}

test('the calls of keyValue write, read and delete one key', async () => {
  const target = await openTarget();
  await target.put('moult/1', 'one', signal);
  await target.put('moult/2', 'two', signal);
  await target.delete('moult/1', signal);
  const read = (key: string) => target.get(key, 'own', signal);
  expect([await read('moult/1'), await read('moult/2')]).toMatchObject([
    { kind: 'ok', result: { value: null } },
    { kind: 'ok', result: { value: 'two' } },
  ]);
});

test.each([
  [403, 'failed'],
  [400, 'unknown'],
  [500, 'unknown'],
])('after HTTP %i a write counts as %s, and a read finds no absent key', async (status, kind) => {
  const target = await openTarget(status);
  expect(await target.put('moult/1', 'one', signal)).toMatchObject({ kind });
  expect(await target.get('moult/1', 'own', signal)).toMatchObject({ kind: 'failed' });
});

test.each([
  [{ delete: { delete: '/keys' } }, 'keyValue.delete: must use {key}'],
  [{ write: { put: '/keys/{key}' } }, 'keyValue.write: must use {value}'],
  [{ read: { get: '/keys/{key}' } }, 'keyValue.read: needs the path `value`'],
  [{ delete: { run: ['forget', '{key}'] } }, 'keyValue.delete: must be a request'],
])('keyValue with %j is refused', (calls, message) => {
  expect(() => described({ keyValue: { ...keyValue, ...calls } })).toThrow(message);
});

test('a description without keyValue has no clients for adopted clusters', () => {
  expect(describedService(described()).adoption).not.toHaveProperty('workload');
});
