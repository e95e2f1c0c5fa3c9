// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, onTestFinished, test, vi } from 'vitest';
import { environmentSettings } from './clients.js';
import { renewInTime } from './renew-in-time.js';

test('a call waits for the renewal of credentials that could expire on its way', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-renewal-'));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  const print = (AccessKeyId: string, ms: number): string =>
    `echo '${JSON.stringify({ Version: 1, AccessKeyId, SecretAccessKey: 'test', Expiration: new Date(Date.now() + ms) })}'`;
  await writeFile(
    join(folder, 'source'),
    `if mkdir "$0.used"; then ${print('old', 29_000)}; else ${print('new', 3_600_000)}; fi\n`,
  );
  await writeFile(
    join(folder, 'config'),
    `[profile work]\ncredential_process = sh ${join(folder, 'source')}\n`,
  );
  vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'none'));
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  const ec2 = new EC2Client({ region: 'us-east-1', ...environmentSettings({ AWS_PROFILE: 'work' }) });
  expect((await ec2.config.credentials()).accessKeyId).toBe('new');
});

/**
 * The access key in use if the provider holds credentials with `leftMs` to live. The SDK's provider does not serve here: while such
 * credentials remain in use, it starts a renewal in the background that outlives the test and reads the next test's environment.
 */
async function keyInUse(leftMs: number, renewal: 'fails' | 'works'): Promise<string> {
  const expiring = (accessKeyId: string, ms: number) =>
    Promise.resolve({ accessKeyId, secretAccessKey: 'test', expiration: new Date(Date.now() + ms) });
  const provider = renewInTime((options) => {
    if (options?.forceRefresh !== true) return expiring('old', leftMs);
    return renewal === 'works' ? expiring('new', 3_600_000) : Promise.reject(new Error('signed out'));
  });
  return (await provider()).accessKeyId;
}

test('a call does not wait for the renewal of credentials that last', async () => {
  expect(await keyInUse(240_000, 'works')).toBe('old');
});

test('credentials whose renewal fails are used until they expire', async () => {
  expect(await keyInUse(29_000, 'fails')).toBe('old');
});
