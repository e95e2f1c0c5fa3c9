import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { DescribeVpcsCommand, EC2Client } from '@aws-sdk/client-ec2';
import { expect, onTestFinished, test } from 'vitest';
import { poll } from '../wait/poll.js';
import { EndpointGone, retryingRefusedConnections, refusedMs } from './refused-connections.js';

const answer =
  '<DescribeVpcsResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><vpcSet/></DescribeVpcsResponse>';

async function serve(port = 0): Promise<Server> {
  const server = createServer((_, response) => void response.setHeader('connection', 'close').end(answer));
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return server;
}

/** Counts the pauses between retries, and runs a callback in each. */
interface Pauses {
  count: number;
  meanwhile: (nth: number) => Promise<unknown>;
}

/** A client of a loopback endpoint that has been closed, and a clock that advances only during pauses. */
async function ended(): Promise<{
  readonly ec2: EC2Client;
  readonly port: number;
  readonly told: string[];
  readonly pauses: Pauses;
}> {
  const server = await serve();
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  const plain = new EC2Client({
    region: 'us-east-1',
    endpoint: `http://127.0.0.1:${String(port)}`,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    maxAttempts: 1,
  });
  const told: string[] = [];
  let now = 0;
  const pauses: Pauses = { count: 0, meanwhile: () => Promise.resolve() };
  const ec2 = retryingRefusedConnections(plain, {
    tell: (endpoint) => told.push(endpoint),
    now: () => now,
    pause: async (ms) => {
      now += ms;
      pauses.count += 1;
      await pauses.meanwhile(pauses.count);
    },
  });
  return { ec2, port, told, pauses };
}

test('a closed endpoint fails a wait long before its deadline, and is named', async () => {
  const { ec2, port, told, pauses } = await ended();
  const observe = async (): Promise<{ readonly kind: 'done'; readonly value: unknown }> => ({
    kind: 'done',
    value: await ec2.send(new DescribeVpcsCommand({})),
  });
  const waiting = poll(observe, { what: 'a network', everyMs: 1, deadlineMs: 600_000 });
  await expect(waiting).rejects.toThrow(`nothing listens at 127.0.0.1:${String(port)} any more`);
  expect(pauses.count).toBe(refusedMs / 500);
  // Later calls, such as cleanup, fail without waiting again.
  await expect(ec2.send(new DescribeVpcsCommand({}))).rejects.toBeInstanceOf(EndpointGone);
  expect(pauses.count).toBe(refusedMs / 500);
  expect(told).toEqual([`127.0.0.1:${String(port)}`]);
});

test('a short outage is survived, and the next one gets the full time again', async () => {
  const { ec2, port, told, pauses } = await ended();
  pauses.meanwhile = (nth) => (nth === 20 ? serve(port) : Promise.resolve());
  expect(await ec2.send(new DescribeVpcsCommand({}))).toMatchObject({ Vpcs: [] });
  expect(pauses.count).toBe(20);
  expect(told).toHaveLength(1);
});

test('an error from the service itself is not retried', async () => {
  let asked = 0;
  const send = (): Promise<never> => {
    asked += 1;
    return Promise.reject(Object.assign(new Error('no'), { name: 'UnauthorizedOperation' }));
  };
  const client = retryingRefusedConnections({ send });
  await expect(client.send()).rejects.toThrow('no');
  expect(asked).toBe(1);
});
