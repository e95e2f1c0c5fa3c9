import { newClients } from '@moult/aws';
import { closeClients, readCallerIdentity } from '@moult/aws/internal';
import { afterEach, expect, test, vi } from 'vitest';
import type { CloudAccess } from '../../account/cloud-access.js';
import { credentialsFailed } from '../../account/open-account.js';

afterEach(() => vi.unstubAllEnvs());

const keys = { accessKeyId: 'test', secretAccessKey: 'test' };

/** The message for a failure of the first AWS call. */
async function told(client: CloudAccess['client']): Promise<string> {
  const clients = newClients({ region: 'us-east-1', ...client });
  const error: unknown = await readCallerIdentity(clients.sts).catch((reason: unknown) => reason);
  closeClients(clients);
  return credentialsFailed(error, { kind: 'aws', client, env: {}, backend: [] }).message;
}

test('an unusable proxy is reported by its variable, and not as a credentials problem', async () => {
  vi.stubEnv('ALL_PROXY', 'socks5h://127.0.0.1:1080');
  const said = await told({ endpoint: 'https://cloud.test', credentials: keys });
  expect(said).toMatch(/^https:\/\/cloud\.test cannot be reached: ALL_PROXY names a socks5h proxy/);
  expect(said).not.toContain('credentials');
});

test('rejected credentials are reported as such', () => {
  const refused = Object.assign(new Error('The security token is invalid'), {
    $metadata: { httpStatusCode: 403 },
  });
  const missing = Object.assign(new Error('no profile'), { name: 'CredentialsProviderError' });
  for (const error of [refused, missing]) {
    const { message } = credentialsFailed(error, { kind: 'aws', client: {}, env: {}, backend: [] });
    expect(message).toMatch(/^Authentication with AWS failed: .*; check the AWS credentials\.$/);
  }
});

test.each(['SELF_SIGNED_CERT_IN_CHAIN', 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY'])(
  'a certificate from a private CA (%s) leads to AWS_CA_BUNDLE, even if the error is nested',
  (code) => {
    const refused = Object.assign(new Error('self-signed certificate in certificate chain'), { code });
    for (const error of [refused, new TypeError('fetch failed', { cause: refused })]) {
      const { message } = credentialsFailed(error, { kind: 'aws', client: {}, env: {}, backend: [] });
      expect(message).toMatch(/^AWS cannot be reached: .*; set AWS_CA_BUNDLE to a PEM file .*\.$/);
    }
  },
);
