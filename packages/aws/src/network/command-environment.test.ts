import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { commandEnvironment } from './command-environment.js';

afterEach(() => vi.unstubAllEnvs());

test('variables that the AWS SDK reads are cleaned up, and all others are left unchanged', () => {
  vi.stubEnv('AWS_PROFILE', '"work"\r');
  vi.stubEnv('AWS_CONFIG_FILE', '/nowhere/config\r');
  vi.stubEnv('NPM_PASSWORD', ' "a" ');
  const environment = commandEnvironment(process.env);
  expect(environment).toBe(process.env);
  expect(process.env).toMatchObject({
    AWS_PROFILE: 'work',
    AWS_CONFIG_FILE: '/nowhere/config',
    NPM_PASSWORD: ' "a" ',
  });
  const given = { AWS_PROFILE: 'other\r' };
  expect(commandEnvironment(given)).toEqual({ AWS_PROFILE: 'other' });
  expect([given.AWS_PROFILE, process.env['AWS_PROFILE']]).toEqual(['other\r', 'work']);
});

const config = `[default]
region = eu-central-1
ca_bundle = /etc/ssl/default.pem

[profile work]
s3 =
  ca_bundle = /not/this.pem
ca_bundle=~/company ca.pem # of the proxy
[profile bare]
region = eu-central-1
`;

test('ca_bundle of the AWS configuration applies unless AWS_CA_BUNDLE is set', () => {
  const home = mkdtempSync(join(tmpdir(), 'home-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, '.aws'));
  writeFileSync(join(home, '.aws', 'config'), config);
  const bundle = (environment: NodeJS.ProcessEnv): string | undefined =>
    commandEnvironment({ HOME: home, ...environment })['AWS_CA_BUNDLE'];
  expect(bundle({})).toBe('/etc/ssl/default.pem');
  expect(bundle({ AWS_PROFILE: 'work' })).toBe(join(home, 'company ca.pem'));
  expect(bundle({ AWS_DEFAULT_PROFILE: 'work' })).toBe(join(home, 'company ca.pem'));
  expect(bundle({ AWS_PROFILE: 'bare' })).toBeUndefined();
  expect(bundle({ AWS_CA_BUNDLE: '/mine.pem' })).toBe('/mine.pem');
  expect(bundle({ AWS_CONFIG_FILE: join(home, 'absent') })).toBeUndefined();
  expect(bundle({ HOME: '/elsewhere', AWS_CONFIG_FILE: join(home, '.aws', 'config') })).toBe(
    '/etc/ssl/default.pem',
  );
});
