import type { ServerResponse } from 'node:http';
import { StopInstancesCommand } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { startProxy } from '../testing/proxy.js';
import { closeClients, newClients } from './clients.js';

const hour = 3_600_000;
const refused = (code: string): string =>
  `<Response><Errors><Error><Code>${code}</Code><Message>no</Message></Error></Errors></Response>`;

/** Calls a fake EC2 whose clock is an hour ahead. Returns the number of requests, and whether the call succeeded. */
async function stopAt(answer: (response: ServerResponse, call: number) => void) {
  let calls = 0;
  await using cloud = await startProxy((_request, response) => {
    calls += 1;
    response.setHeader('Date', new Date(Date.now() + hour).toUTCString());
    answer(response, calls);
  });
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const clients = newClients({ endpoint: cloud.url, region: 'us-east-1', credentials });
  const end = await clients.ec2.send(new StopInstancesCommand({ InstanceIds: ['i-1'] })).then(
    () => 'done',
    (error: unknown) => (error as Error).name,
  );
  closeClients(clients);
  return { calls, end };
}

test('a mutating call that is rejected for clock skew is retried once with the corrected clock', async () => {
  const seen = await stopAt((response, call) => {
    response.statusCode = call === 1 ? 403 : 200;
    response.end(call === 1 ? refused('AuthFailure') : '<StopInstancesResponse/>');
  });
  expect(seen).toEqual({ calls: 2, end: 'done' });
});

// Safety rule: calls such as CreateSnapshot have no idempotency token, so a retry could create a duplicate.
test('a mutating call with an unknown outcome is never retried, even with clock skew', async () => {
  const seen = await stopAt((response) => {
    response.statusCode = 500;
    response.end(refused('InternalError'));
  });
  expect(seen).toEqual({ calls: 1, end: 'InternalError' });
});

test('a mutating call that is rejected again after the clock correction fails', async () => {
  const seen = await stopAt((response) => {
    response.statusCode = 403;
    response.end(refused('AuthFailure'));
  });
  expect(seen).toEqual({ calls: 2, end: 'AuthFailure' });
});
