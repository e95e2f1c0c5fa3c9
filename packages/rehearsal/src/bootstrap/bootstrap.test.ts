// @module-tag programs
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { describe, expect, test } from 'vitest';
import { bootstrap } from './bootstrap.js';
import { probeChromium } from './chromium.js';
import { probeDocker } from './docker.js';
import { parseDistributions } from './machine.js';
import { canInstallDebianPackages } from './probe.js';
import { missingText } from './render.js';
import { createFakePath } from './test-support/fake-path.js';
import { machine } from './test-support/machine.js';
import { atLeast } from './version.js';

describe('versions', () => {
  test.each([
    ['1.11.4', '1.10.0', true],
    ['1.10.0', '1.10.0', true],
    ['1.9.8', '1.10.0', false],
    ['v2.0.0-rc1', '1.10.0', true],
    ['5.1', '5.1.1', false],
    ['not a version', '1.0.0', false],
  ])('%s is at least %s: %s', (version, minimum, expected) => {
    expect(atLeast(version, minimum)).toBe(expected);
  });
});

describe('permission to install', () => {
  test('only root on Debian or a derivative may install', () => {
    expect(canInstallDebianPackages(machine({}))).toBe(true);
    expect(canInstallDebianPackages(machine({ distributions: ['mint', 'ubuntu'] }))).toBe(true);
    expect(canInstallDebianPackages(machine({ isRoot: false }))).toBe(false);
    expect(canInstallDebianPackages(machine({ distributions: ['fedora'] }))).toBe(false);
  });

  test('the distribution is read from os-release, quoted or not', () => {
    expect(
      parseDistributions('NAME="Linux Mint"\nID=linuxmint\nID_LIKE="ubuntu debian"\nVERSION_ID="21"\n'),
    ).toEqual(['linuxmint', 'ubuntu', 'debian']);
  });
});

describe('without an engine', () => {
  test('root on Debian gets one installed, and other systems get advice', async () => {
    expect(await probeDocker(machine({}))).toMatchObject({ kind: 'installable' });
    expect(await probeDocker(machine({ distributions: ['fedora'] }))).toMatchObject({
      next: expect.stringContaining('docs.docker.com') as string,
    });
  });

  test.each(['ssh://ops@build-1', 'tcp://10.0.0.1:2376', 'foo'])(
    'DOCKER_HOST=%s is no engine on this machine',
    async (host) => {
      expect(await probeDocker(machine({ env: { DOCKER_HOST: host } }))).toMatchObject({
        kind: 'missing',
        reason: expect.stringContaining(`DOCKER_HOST is ${host}`) as string,
      });
    },
  );

  test('an empty DOCKER_HOST is none', async () => {
    expect(await probeDocker(machine({ env: { DOCKER_HOST: '' } }))).toMatchObject({ kind: 'installable' });
  });
});

test('what is missing is one sentence and one next step each', () => {
  const text = missingText([
    { kind: 'missing', name: 'moto', reason: 'it is not there.', next: 'install it' },
  ]);
  expect(text).toBe('bootstrap: moto: it is not there.\n  next: install it\n');
});

test('saved variables are refreshed, those of other purposes stay, and the user’s own are used but not saved', async () => {
  const version = 'echo Terraform v1.11.4';
  await using bin = await createFakePath({ terraform: version, mine: version, rc: '' });
  const foundFile = join(bin.path, 'found.env');
  await writeFile(foundFile, 'MOULT_CHROMIUM=/bin/chromium\nMOULT_TERRAFORM=/gone\n');
  const bootstrapWith = async (binary: string) => {
    const env = { PATH: bin.path, MOULT_TERRAFORM: binary, MOULT_TF_CLI_CONFIG_FILE: join(bin.path, 'rc') };
    const { kind } = await bootstrap(machine({ env }), 'aws', { foundFile, say: () => undefined });
    return [kind, env.MOULT_TERRAFORM];
  };
  expect(await bootstrapWith('/gone')).toEqual(['settled', join(bin.path, 'terraform')]);
  expect(await bootstrapWith('mine')).toEqual(['settled', 'mine']);
  expect(await bootstrapWith('/mistyped')).toEqual(['refused', '/mistyped']);
  expect(parseEnv(await readFile(foundFile, 'utf8'))).toEqual({
    MOULT_CHROMIUM: '/bin/chromium',
    MOULT_TERRAFORM: join(bin.path, 'terraform'),
  });
});

describe('the browser of the tests', () => {
  const browserOn = async (env: Record<string, string>) => probeChromium(machine({ env }));

  test('a configured browser is used wherever it is, and passed to the tests', async () => {
    expect(await browserOn({ MOULT_CHROMIUM: process.execPath })).toMatchObject({
      kind: 'found',
      detail: process.execPath,
      environment: { MOULT_CHROMIUM: process.execPath },
    });
  });

  test('an empty variable is ignored, and the PATH is searched', async () => {
    await using bin = await createFakePath({ chromium: '' });
    expect(await browserOn({ MOULT_CHROMIUM: '', PATH: bin.path })).toMatchObject({
      environment: { MOULT_CHROMIUM: join(bin.path, 'chromium') },
    });
  });

  test('a browser with another known name on the PATH is used, and passed to the tests', async () => {
    await using bin = await createFakePath({ 'google-chrome': '' });
    expect(await browserOn({ PATH: bin.path })).toMatchObject({
      environment: { MOULT_CHROMIUM: join(bin.path, 'google-chrome') },
    });
  });

  test('a configured browser that does not exist is an error', async () => {
    await using bin = await createFakePath({ chromium: '' });
    expect(await browserOn({ MOULT_CHROMIUM: '/nowhere/chromium', PATH: bin.path })).toMatchObject({
      kind: 'missing',
      reason: expect.stringContaining('/nowhere/chromium') as string,
    });
  });

  test.each([
    ['offline', machine({ offline: true }), 'apt-get install chromium'],
    ['on Ubuntu', machine({ offline: false, distributions: ['ubuntu', 'debian'] }), 'MOULT_CHROMIUM'],
  ])('%s its absence is reported with the next step', async (_, where, next) => {
    expect(await probeChromium(where)).toMatchObject({
      kind: 'missing',
      next: expect.stringContaining(next) as string,
    });
  });

  test('root on Debian gets it', async () => {
    expect(await probeChromium(machine({ offline: false }))).toMatchObject({
      kind: 'installable',
      what: "Debian's chromium",
    });
  });
});
