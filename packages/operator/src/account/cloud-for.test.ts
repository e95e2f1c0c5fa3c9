import { expect, test, vi } from 'vitest';
import type { LocalEndpoint } from './cloud-access.js';
import { selectCloud } from './cloud-for.js';

const local = { cloud: 'local', region: 'us-east-1' } as const;
const cloud = (port: number, region = 'us-east-1'): LocalEndpoint => ({
  endpoint: `http://127.0.0.1:${String(port)}`,
  region,
  credentials: { accessKeyId: `key-${String(port)}`, secretAccessKey: 'secret' },
});
const running = (...clouds: LocalEndpoint[]) => vi.fn(() => Promise.resolve(clouds));

test('the only local cloud of the region is selected, with its keys', async () => {
  const access = await selectCloud(local, {}, running(cloud(1, 'eu-west-1'), cloud(2)));
  expect(access).toMatchObject({
    kind: 'local',
    client: { endpoint: 'http://127.0.0.1:2', credentials: { accessKeyId: 'key-2' } },
    env: { AWS_ENDPOINT_URL: 'http://127.0.0.1:2', AWS_ACCESS_KEY_ID: 'key-2' },
  });
});

test('if no local cloud is running, the error names the command that starts one', async () => {
  await expect(selectCloud(local, {}, running(cloud(1, 'eu-west-1')))).rejects.toMatchObject({
    message:
      'This user has no local cloud in us-east-1. To use one that runs under sudo, set the variables that it printed.',
    next: 'npx @moult/local-cloud up',
  });
});

test('several local clouds are refused as ambiguous', async () => {
  await expect(selectCloud(local, {}, running(cloud(1), cloud(2)))).rejects.toThrow(
    '2 local clouds are running in us-east-1. To select one, set AWS_ENDPOINT_URL',
  );
});

test('an explicit endpoint takes precedence, and no local cloud is searched for on AWS', async () => {
  const observe = running();
  const environment = { AWS_ENDPOINT_URL: 'http://127.0.0.1:9' };
  expect(await selectCloud(local, environment, observe)).toMatchObject({
    client: { endpoint: 'http://127.0.0.1:9' },
  });
  expect(await selectCloud({ ...local, cloud: 'aws' }, {}, observe)).toMatchObject({ kind: 'aws' });
  expect(observe).not.toHaveBeenCalled();
});
