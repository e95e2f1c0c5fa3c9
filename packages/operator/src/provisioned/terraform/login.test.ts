// @module-tag programs
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Terraform } from './terraform.js';

test('with a profile from aws login, Terraform gets a credential_process', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'terraform-login-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const session = 'login_session = arn:aws:iam::123456789012:user/ada';
  writeFileSync(join(folder, 'config'), `[profile console]\n${session}\n`);
  // A fake Terraform that prints the credentials file that the AWS provider would read.
  const binary = join(folder, 'terraform');
  writeFileSync(binary, '#!/bin/sh\ncat "$AWS_SHARED_CREDENTIALS_FILE"\n', { mode: 0o755 });
  vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'absent'));
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, '');
  const never = new AbortController().signal;
  const log = join(folder, 'terraform.log');
  await new Terraform({
    binary,
    folder,
    log,
    env: { AWS_PROFILE: 'console' },
    backend: [],
    onMessage: () => undefined,
    signals: { leave: never, stop: never },
  }).unlock('1');
  expect(readFileSync(log, 'utf8')).toMatch(/^\[console\]\ncredential_process = exec /);
});
