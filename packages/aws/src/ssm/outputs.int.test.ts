import { DescribeParametersCommand } from '@aws-sdk/client-ssm';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { closeClients, newClients, type Clients } from '../calls/clients.js';
import { poll } from '../wait/poll.js';
import { publishOutputs } from './outputs.js';
import { listParametersBelow } from './secrets.js';

let cloud: LocalCloud;
let clients: Clients;
beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 1, baseImage: false });
  const { endpoint, region, credentials } = cloud;
  clients = newClients({ endpoint, region, credentials });
  await poll(
    async (abortSignal) => {
      await clients.ssm.send(new DescribeParametersCommand({}), { abortSignal });
      return { kind: 'done', value: 'loaded' };
    },
    { what: 'an answer of SSM', everyMs: 200, deadlineMs: 60_000 },
  );
});
afterAll(async () => {
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

test('outputs are published as plain parameters, and only changed ones are written', async () => {
  const whose = { environment: 'prod', cluster: 'etcd', expires: null };
  const addresses = '10.0.0.16,10.0.1.16,10.0.2.16';
  expect(await publishOutputs(clients.ssm, whose, { addresses, authority: 'old' })).toEqual([
    'addresses',
    'authority',
  ]);
  expect(await publishOutputs(clients.ssm, whose, { addresses, authority: 'new' })).toEqual(['authority']);
  expect(await publishOutputs(clients.ssm, whose, { addresses })).toEqual(['authority']);
  expect(await publishOutputs(clients.ssm, whose, { addresses })).toEqual([]);
  expect(await listParametersBelow(clients.ssm, '/moult/prod/etcd-outputs/')).toMatchObject([
    { Name: '/moult/prod/etcd-outputs/addresses', Type: 'String', Value: addresses },
  ]);
});
