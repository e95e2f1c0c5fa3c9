import { DescribeInstancesCommand, StopInstancesCommand } from '@aws-sdk/client-ec2';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { closeClients, newClients } from './clients.js';

const empty =
  '<DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><reservationSet/></DescribeInstancesResponse>';

/** A fake EC2 that returns these errors first, and succeeds afterwards. */
async function ec2With(errors: readonly { readonly status: number; readonly code: string }[]) {
  let requests = 0;
  const server = createServer((request, response) => {
    request.resume();
    const error = errors[requests];
    requests += 1;
    const { status, code } = error ?? { status: 200, code: '' };
    const refusal = `<Response><Errors><Error><Code>${code}</Code><Message>no</Message></Error></Errors></Response>`;
    response.writeHead(status, { 'content-type': 'text/xml' }).end(error === undefined ? empty : refusal);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const clients = newClients({
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
  return {
    clients,
    requests: () => requests,
    [Symbol.asyncDispose]: async () => {
      closeClients(clients);
      server.close();
      server.closeAllConnections();
      await once(server, 'close');
    },
  };
}

const throttled = { status: 503, code: 'RequestLimitExceeded' };
const broken = { status: 500, code: 'InternalError' };

test('a read that is throttled five times succeeds', async () => {
  await using ec2 = await ec2With(Array.from({ length: 5 }, () => throttled));
  await expect(ec2.clients.ec2Reads.send(new DescribeInstancesCommand({}))).resolves.toMatchObject({});
  expect(ec2.requests()).toBe(6);
});

test('a read that is always throttled fails with the error', async () => {
  await using ec2 = await ec2With(Array.from({ length: 50 }, () => throttled));
  const observed = ec2.clients.ec2Reads.send(new DescribeInstancesCommand({}));
  await expect(observed).rejects.toThrow(expect.objectContaining({ name: 'RequestLimitExceeded' }));
  expect(ec2.requests()).toBe(6);
});

test('a read is tried twice after a server error', async () => {
  await using ec2 = await ec2With([broken, broken, broken]);
  const observed = ec2.clients.ec2Reads.send(new DescribeInstancesCommand({}));
  await expect(observed).rejects.toThrow(expect.objectContaining({ name: 'InternalError' }));
  expect(ec2.requests()).toBe(2);
});

test('a mutating call is tried once, even if throttled', async () => {
  await using ec2 = await ec2With([throttled]);
  const stopped = ec2.clients.ec2.send(new StopInstancesCommand({ InstanceIds: ['i-1'] }));
  await expect(stopped).rejects.toThrow(expect.objectContaining({ name: 'RequestLimitExceeded' }));
  expect(ec2.requests()).toBe(1);
});
