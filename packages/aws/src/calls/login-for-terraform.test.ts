// @module-tag programs
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { loginCredentials } from './login-credentials.js';
import { loginVariables, withLoginProcess } from './login-for-terraform.js';

const session = 'arn:aws:iam::123456789012:user/ada';
const config = `[default]
region = eu-central-1
[profile console]
login_session = ${session}
region = eu-central-1
[profile admin]
role_arn = arn:aws:iam::123456789012:role/admin
source_profile = console
[profile keys]
region = eu-central-1
`;
const keys = '[keys]\naws_access_key_id = AKIA1\naws_secret_access_key = secret\n';

let folder: string;
let environment: Readonly<Record<string, string>>;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'log in '));
  writeFileSync(join(folder, 'config'), config);
  writeFileSync(join(folder, 'credentials'), keys);
  environment = {
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'credentials'),
  };
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test.each(['console', 'admin'])(
  'Terraform gets the credentials of an aws login profile from a credential_process (%s)',
  async (profile) => {
    const given = { ...environment, AWS_PROFILE: profile };
    const found = await withLoginProcess(given, join(folder, 'work'));
    const file = found['AWS_SHARED_CREDENTIALS_FILE'] ?? '';
    expect(found).toMatchObject({ AWS_PROFILE: profile, AWS_CONFIG_FILE: environment['AWS_CONFIG_FILE'] });
    const [section, setting = ''] = readFileSync(file, 'utf8').split('\n');
    expect(section).toBe('[console]');
    // Start the credential process as the AWS SDK for Go does: through a shell, with Terraform's environment.
    const command = setting.replace(/^credential_process = /, '');
    writeFileSync(join(folder, 'a node'), '#!/bin/sh\nprintf "%s|" "$@"\n', { mode: 0o755 });
    const env = { ...found, [loginVariables.node]: join(folder, 'a node') };
    const { stdout } = spawnSync('/bin/sh', ['-c', command], { env, encoding: 'utf8' });
    expect(stdout).toBe(`--no-warnings|${found[loginVariables.program] ?? ''}|credentials|`);
  },
);

test('profiles that Terraform can read are left unchanged', async () => {
  const own = { AWS_ACCESS_KEY_ID: 'AKIA2', AWS_SECRET_ACCESS_KEY: 'secret' };
  for (const named of [
    {},
    { AWS_PROFILE: 'keys' },
    { AWS_PROFILE: 'absent' },
    { ...own, AWS_PROFILE: 'console' },
  ]) {
    const given = { ...environment, ...named };
    expect(await withLoginProcess(given, folder)).toBe(given);
  }
});

test('the program prints the login’s credentials with a slightly earlier expiry', async () => {
  const now = Date.now();
  const accessToken = {
    accessKeyId: 'ASIA1',
    secretAccessKey: 'secret',
    sessionToken: 'token',
    accountId: '123456789012',
    expiresAt: new Date(now + 15 * 60_000).toISOString(),
  };
  const token = { accessToken, clientId: 'client', refreshToken: 'refresh', dpopKey: 'key' };
  writeFileSync(
    join(folder, `${createHash('sha256').update(session).digest('hex')}.json`),
    JSON.stringify(token),
  );
  vi.stubEnv('AWS_LOGIN_CACHE_DIRECTORY', folder);
  vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
  const found = await withLoginProcess({ ...environment, AWS_PROFILE: 'admin' }, join(folder, 'work'));
  // No refresh is expected. The proxy is a closed local port, so that an attempt would fail.
  const printed: unknown = JSON.parse(
    await loginCredentials({ ...found, HTTPS_PROXY: 'http://127.0.0.1:9' }, now),
  );
  expect(printed).toEqual({
    Version: 1,
    AccessKeyId: 'ASIA1',
    SecretAccessKey: 'secret',
    SessionToken: 'token',
    Expiration: new Date(now + 14 * 60_000).toISOString(),
  });
  expect(readFileSync(join(folder, 'work', 'aws-login'), 'utf8')).not.toMatch(/ASIA1|secret|token/);
});
