import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import { neverInterrupted } from '../../messages/interrupts.js';
import type { DesiredDeployment } from '../../provisioned/release/desired-deployment.js';
import { commandHints } from '../../messages/command-hints.js';
import { consulLoopback } from '@moult/consul-probe/internal';
import { runInAccount as testUpgrade } from './run.js';

/** An account with the images of two releases, and a log of its requests. */
async function accountWith(versions: { readonly v2: string; readonly v3: string }) {
  const actions: string[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (piece: Buffer) => (body += piece.toString()));
    request.on('end', () => {
      const asked = new URLSearchParams(body);
      actions.push(asked.get('Action') ?? '');
      const version = [...asked.values()].includes('v3') ? versions.v3 : versions.v2;
      const tags = { 'moult:status': 'tested', 'moult:sources': `consul=url:${version}:0` };
      const items = Object.entries(tags).map(
        ([key, value]) => `<item><key>${key}</key><value>${value}</value></item>`,
      );
      const image = `<item><imageId>ami-1</imageId><creationDate>2026-01-02T03:04:05Z</creationDate><tagSet>${items.join('')}</tagSet></item>`;
      response.setHeader('content-type', 'text/xml');
      response.end(
        asked.get('Action') === 'DescribeImages'
          ? `<DescribeImagesResponse><imagesSet>${image}</imagesSet></DescribeImagesResponse>`
          : '<GetCallerIdentityResponse><GetCallerIdentityResult><Account>123456789012</Account><Arn>arn:aws:iam::123456789012:user/ada</Arn></GetCallerIdentityResult></GetCallerIdentityResponse>',
      );
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const endpoint = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  return { endpoint, actions };
}

function partsAt(endpoint: string): SessionOptions {
  const image = (version: string) => ({ name: 'consul', version });
  const previous = { name: 'infra-v2', service: consulLoopback, image: image('v2'), package: {} };
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  return {
    config: { environment: 'test', region: 'us-east-1' },
    release: { name: 'infra-v3', service: consulLoopback, image: image('v3'), previous } as DesiredDeployment,
    cloud: { kind: 'local', client: { region: 'us-east-1', endpoint, credentials }, env: {}, backend: [] },
    environment: {},
    say: () => undefined,
    interrupts: neverInterrupted(),
    hints: commandHints('infra-v3', 'test-upgrade', 'nx'),
  } as unknown as SessionOptions;
}

const options = { keepOnFailure: false };

test('an unsupported version path is refused with the next step, before anything is created', async () => {
  const { endpoint, actions } = await accountWith({ v2: '1.10.1', v3: '2.1.0' });
  const refused = testUpgrade(partsAt(endpoint), options);
  await expect(refused).rejects.toMatchObject({
    exitCode: 4,
    next: 'npx nx run consul-image-v3:build -- --service-version 1.10.1',
  });
  await expect(refused).rejects.toThrow(
    /^A new cluster of infra-v2 runs 1\.10\.1; going to 2\.1\.0 is not supported: .*go to 1\.12 first\.$/m,
  );
  expect(new Set(actions)).toEqual(new Set(['GetCallerIdentity', 'DescribeImages']));
});

test('a supported version path proceeds to install the previous release', async () => {
  vi.stubEnv('MOULT_RELEASES', '/nowhere');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { endpoint } = await accountWith({ v2: '2.0.4', v3: '2.1.0' });
  await expect(testUpgrade(partsAt(endpoint), options)).rejects.toThrow(/infra-v2.* is not in \/nowhere/);
});
