import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { selectedCredentials } from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { mergeVariables, openDefinedCluster } from './open-cluster.js';

async function defineIn(definition: object): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-program-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const whole = {
    name: 'orders',
    service: { name: 'etcd', version: '3.5.16' },
    environments: { prod: { region: 'us-east-1', keyPair: 'operator' } },
    ...definition,
  };
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(whole)});\n`,
  );
  return folder;
}

/** Starts an STS endpoint whose account id is the caller's access key, and returns the variables of a caller. */
async function startSts(
  onRequest: (request: IncomingMessage, response: ServerResponse) => void,
): Promise<(account: string) => Record<string, string>> {
  const server = createServer((request, response) => {
    onRequest(request, response);
    const account = /Credential=(\d+)/.exec(request.headers.authorization ?? '')?.[1] ?? '';
    const identity = `<Account>${account}</Account><Arn>arn:aws:iam::${account}:root</Arn><UserId>a</UserId>`;
    response.end(
      `<GetCallerIdentityResponse><GetCallerIdentityResult>${identity}</GetCallerIdentityResult></GetCallerIdentityResponse>`,
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return (account) => ({
    // The carriage return would make the command line rewrite `process.env`.
    AWS_ENDPOINT_URL: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}\r`,
    AWS_ACCESS_KEY_ID: account,
    AWS_SECRET_ACCESS_KEY: 'test',
  });
}

test('two clusters run in one process with their own folders and credentials, and leave the process alone', async () => {
  const observe = () => ({
    env: { ...process.env },
    handlers: process.listenerCount('SIGINT'),
    code: process.exitCode,
  });
  const [before, during] = [observe(), [] as object[]];
  const variablesOf = await startSts(() => during.push(observe()));
  const accounts = { orders: '111111111111', billing: '222222222222' };
  const output = await captureOutput(async () => {
    const policies = await Promise.all(
      Object.entries(accounts).map(async ([name, account]) => {
        const folder = await defineIn({ name });
        await using cluster = await openDefinedCluster({
          folder,
          environment: 'prod',
          variables: variablesOf(account),
        });
        return JSON.stringify(await cluster.policy({ part: 1 }));
      }),
    );
    expect(policies.map((text) => [...new Set(text.match(/\d{12}|orders|billing/g))].sort())).toEqual([
      [accounts.orders, 'orders'],
      [accounts.billing, 'billing'],
    ]);
    return 0;
  });
  expect(output).toEqual({ code: 0, stdout: '', stderr: '' });
  expect([...during, observe()]).toEqual([before, before, before]);
});

test('an unknown environment is refused with a reason code', async () => {
  await expect(
    openDefinedCluster({ folder: await defineIn({}), environment: 'staging' }),
  ).rejects.toMatchObject({
    name: 'ClusterError',
    reasons: ['invalid-input'],
  });
});

test('an adopted cluster is never destroyed', async () => {
  const folder = await defineIn({ adopted: 'orders', image: { id: 'ami-0123456789abcdef0' } });
  const variables = (await startSts(() => undefined))('111111111111');
  await using cluster = await openDefinedCluster({
    folder,
    environment: 'prod',
    variables,
    io: { confirm: () => true },
  });
  await expect(cluster.destroy({ deleteData: true })).rejects.toMatchObject({
    reasons: ['not-supported'],
    exitCode: 4,
  });
});

test("a cluster's signal cancels all of its commands", async () => {
  const cancel = new AbortController();
  const variables = (await startSts(() => undefined))('111111111111');
  const cluster = await openDefinedCluster({
    folder: await defineIn({}),
    environment: 'prod',
    variables,
    signal: cancel.signal,
  });
  cancel.abort();
  await expect(cluster.apply()).rejects.toMatchObject({ reasons: ['interrupted'], exitCode: 130 });
});

test("a cluster with its own access keys inherits neither the process's profile nor its session token", async () => {
  vi.stubEnv('AWS_PROFILE', 'production');
  vi.stubEnv('AWS_SESSION_TOKEN', 'of-production');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(
    selectedCredentials(mergeVariables({ AWS_ACCESS_KEY_ID: 'staging', AWS_SECRET_ACCESS_KEY: 'test' })),
  ).toEqual({
    kind: 'keys',
    credentials: { accessKeyId: 'staging', secretAccessKey: 'test' },
    passedOver: null,
  });
  expect(selectedCredentials(mergeVariables({}))).toMatchObject({ name: 'production' });
  const tokens: unknown[] = [];
  const variables = (await startSts(({ headers }) => tokens.push(headers['x-amz-security-token'])))(
    '111111111111',
  );
  await using cluster = await openDefinedCluster({
    folder: await defineIn({}),
    environment: 'prod',
    variables,
  });
  await cluster.policy({ part: 1 });
  expect(tokens).toEqual([undefined]);
});

test("a listener's exception is not thrown into the command, and becomes its error", async () => {
  const order: string[] = [];
  const cause = new Error('the log is full');
  const onMessage = () => {
    order.push('message');
    throw cause;
  };
  // A session token without an expiry causes a warning before the first request.
  const variables = {
    ...(await startSts(() => order.push('request')))('111111111111'),
    AWS_SESSION_TOKEN: 'a',
  };
  const folder = await defineIn({});
  await using cluster = await openDefinedCluster({
    folder,
    environment: 'prod',
    variables,
    io: { onMessage },
  });
  await expect(cluster.repair()).rejects.toMatchObject({ name: 'ClusterError', cause });
  expect(order.slice(0, 2)).toEqual(['message', 'request']);
});

test('each command reads the default variables again', async () => {
  const variables = (await startSts(() => undefined))('111111111111');
  let defaults = {};
  const options = { folder: await defineIn({}), environment: 'prod', variables };
  await using cluster = await openDefinedCluster(options, () => defaults);
  defaults = { MOULT_STATE_BUCKET: 'found-later' };
  expect(JSON.stringify(await cluster.policy({ part: 1 }))).toContain('found-later');
});

test('io.onMessage receives the lines that the command line prints for a result', async () => {
  const lines: string[] = [];
  await using cluster = await openDefinedCluster({
    folder: await defineIn({}),
    environment: 'prod',
    variables: (await startSts((_, response) => (response.statusCode = 403)))('111111111111'),
    io: { onMessage: (line) => lines.push(line) },
  });
  expect(await cluster.preflight()).toMatchObject([{ subject: 'credentials', state: 'refused' }]);
  expect(lines).toContainEqual(expect.stringMatching(/^✗ credentials: /));
});
