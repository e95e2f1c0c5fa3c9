import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import { accessTo } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { resolveAccountParts } from './account.js';

test('invalid credentials are reported first, with the next step', async () => {
  const credentials = { accessKeyId: 'a', secretAccessKey: 's' };
  const access = accessTo({ endpoint: 'http://127.0.0.1:9', region: 'us-east-1', credentials });
  const clients = newClients(access.client);
  clients.sts.middlewareStack.add(() => () => Promise.reject(new Error('The security token is expired')), {
    step: 'initialize',
  });
  const route = {
    access,
    clients,
    region: 'us-east-1',
    reportsFolder: '',
    variables: {},
    say: () => undefined,
  };
  await expect(resolveAccountParts(route)).rejects.toMatchObject({
    message: expect.stringMatching(/^AWS authentication failed: The security token is expired/) as string,
    next: 'aws sts get-caller-identity',
  });
  closeClients(clients);
});
