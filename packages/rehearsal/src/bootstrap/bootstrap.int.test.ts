import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { findCacheFolder } from '@moult/operator/internal/provider-cache';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

const root = resolve(import.meta.dirname, '../../../..');
const firstStage = join(root, 'tools/bootstrap.mjs');

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-bootstrap-'));
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

describe('on a host with all prerequisites', () => {
  test('a second run lists what it found and installs nothing', async () => {
    await bootstrap({}, '--tests');
    const again = await bootstrap({}, '--tests');
    expect(again.exitCode, again.stderr).toBe(0);
    const names = [
      'Node.js',
      'Docker Engine',
      'Terraform',
      'AWS provider',
      'moto',
      'system tools',
      'Chromium',
    ];
    for (const name of names) expect(again.stderr).toContain(name);
    expect(again.stderr).not.toContain('installing');
  });

  test('a rehearsal needs no browser, and an ordinary user gets Terraform without Docker', async () => {
    const withoutBrowser = await bootstrap({ MOULT_CHROMIUM: '/nowhere' });
    expect(withoutBrowser.exitCode, withoutBrowser.stderr).toBe(0);
    const asUser = await bootstrap({
      NODE_OPTIONS: '--import=data:text/javascript,process.getuid=()=>1000',
      DOCKER_HOST: `unix://${folder}/docker.sock`,
    });
    expect(asUser.stderr).toMatch(/Terraform[^]*Docker and moto were skipped/);
    expect(asUser.exitCode).toBe(0);
  });

  // A second run of the bootstrap script usually takes 1.5 s, about 4.5 times as long as its runtime needs just to start. If it also
  // started moto, the AWS emulator, that would double.
  test('a second run costs less than seven bare starts of its runtime, its children included', async () => {
    await bootstrap({});
    const ratios: number[] = [];
    for (let pair = 0; pair < 3; pair += 1) {
      const bare = await processorSeconds('--import', 'tsx', '--eval', '0');
      ratios.push((await processorSeconds(firstStage)) / bare);
    }
    const [, median = NaN] = ratios.toSorted((one, other) => one - other);
    expect(median).toBeLessThan(7);
  });

  test('the configuration of AWS, npm and Terraform in the user’s home stays as it was', async () => {
    const planted = {
      '.aws/config': '[default]\nregion = eu-south-1\n',
      '.aws/credentials': '[default]\naws_access_key_id = AKIAPLANTED\n',
      '.npmrc': 'fund=false\n',
      '.terraformrc': 'disable_checkpoint = true\n',
      '.terraform.d/credentials.tfrc.json': '{"credentials":{}}\n',
    };
    for (const [path, text] of Object.entries(planted)) {
      await mkdir(dirname(join(folder, path)), { recursive: true });
      await writeFile(join(folder, path), text);
    }
    const answer = await bootstrap({ HOME: folder, XDG_CACHE_HOME: dirname(findCacheFolder(process.env)) });
    expect(answer.exitCode, answer.stderr).toBe(0);
    expect(await userFiles()).toEqual(planted);
  });

  /** The contents of the user configuration files that the test created, by path, including any files added beside them. */
  async function userFiles(): Promise<Record<string, string>> {
    const entries = await readdir(folder, { recursive: true, withFileTypes: true });
    const paths = entries
      .filter((entry) => entry.isFile())
      .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
      .filter((path) => /^\.(aws|npmrc|terraformrc|terraform\.d)\b/.test(path));
    const read = paths.map(async (path) => [path, await readFile(join(folder, path), 'utf8')] as const);
    return Object.fromEntries(await Promise.all(read));
  }
});

describe('a missing prerequisite gives one sentence and a next step, and nothing is installed', () => {
  const written = join(root, '.env.local');
  let before: string | undefined;

  beforeEach(async () => {
    before = await readFile(written, 'utf8').catch(() => undefined);
  });

  afterEach(async () => {
    expect(await readFile(written, 'utf8').catch(() => undefined)).toBe(before);
  });

  test.each(['18.20.4', '24.16.0', '25.9.0'])('Node.js %s', async (version) => {
    const older = join(folder, 'older.mjs');
    await writeFile(
      older,
      `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } });\n`,
    );
    const answer = await execa(process.execPath, ['--import', older, firstStage], { reject: false });
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr.trim()).toBe(
      `bootstrap: Node.js ${version} is not supported: Moult needs 26 or newer.\n  next: nvm install 26   (or any installer from nodejs.org)`,
    );
  });

  test('a package that is new in this workspace is installed before anything else', async () => {
    const lock = (packages: object): string => JSON.stringify({ packages });
    await mkdir(join(folder, 'tools'));
    await mkdir(join(folder, 'node_modules'));
    await copyFile(firstStage, join(folder, 'tools/bootstrap.mjs'));
    await writeFile(join(folder, 'node_modules/.package-lock.json'), lock({}));
    await writeFile(
      join(folder, 'package-lock.json'),
      lock({ 'node_modules/@moult/new': { resolved: 'packages/new', link: true } }),
    );
    await writeFile(join(folder, 'npm'), '#!/bin/sh\necho "asked for: $1" >&2\nexit 1\n', { mode: 0o755 });
    const path = `${folder}:${process.env['PATH'] ?? ''}`;
    const answer = await execa(process.execPath, [join(folder, 'tools/bootstrap.mjs')], {
      env: { PATH: path },
      reject: false,
    });
    expect(answer.stderr).toContain('asked for: ci');
    expect(answer.stderr).toContain('bootstrap: npm ci failed');
  });

  test('no engine at the address that DOCKER_HOST names', async () => {
    const host = `unix://${folder}/docker.sock`;
    const answer = await bootstrap({ DOCKER_HOST: host });
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr).toBe(
      `bootstrap: Docker Engine: DOCKER_HOST is ${host}, but no Docker Engine responds there.\n  next: unset DOCKER_HOST`,
    );
  });

  test('Terraform too old, with no newer one available', async () => {
    const bin = await pathWithout('terraform', 'tofu');
    await executable(join(bin, 'terraform'), '#!/bin/sh\necho Terraform v1.5.7\n');
    const answer = await bootstrap({ PATH: bin, MOULT_OFFLINE: '1' });
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr).toMatch(
      /^bootstrap: Terraform: .*terraform is 1\.5\.7, and Moult needs 1\.10\.0 or newer\.\n {2}next: install Terraform/,
    );
  });

  test('no browser, with none available', async () => {
    const bin = await pathWithout('chromium', 'google-chrome', 'google-chrome-stable');
    const answer = await bootstrap({ PATH: bin, MOULT_CHROMIUM: '', MOULT_OFFLINE: '1' }, '--tests');
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr).toMatch(/^bootstrap: Chromium: no browser is on the PATH, .*\.\n {2}next: /);
  });

  test('moto nowhere', async () => {
    const bin = await pathWithout('moto_server', 'python3', 'docker');
    await executable(join(bin, 'python3'), '#!/bin/sh\nexit 1\n');
    const answer = await bootstrap({ PATH: bin, XDG_CACHE_HOME: folder, MOULT_OFFLINE: '1' });
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr).toMatch(/^bootstrap: moto: the local cloud's AWS emulator .*\.\n {2}next: /);
  });
});

interface Ended {
  readonly exitCode?: number;
  readonly stderr: string;
}

async function bootstrap(env: Record<string, string>, ...args: string[]): Promise<Ended> {
  return execa(process.execPath, [firstStage, ...args], { env, reject: false, timeout: 60_000 });
}

/** Creates a folder with links to every command on the PATH except the named ones. */
async function pathWithout(...names: string[]): Promise<string> {
  const bin = join(folder, 'bin');
  await mkdir(bin);
  for (const place of (process.env['PATH'] ?? '').split(':').filter(Boolean)) {
    for (const name of await readdir(place).catch(() => [])) {
      if (!names.includes(name)) await symlink(join(place, name), join(bin, name)).catch(alreadyThere);
    }
  }
  return bin;
}

function alreadyThere(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EEXIST') throw error;
}

async function executable(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
  await chmod(path, 0o755);
}

/** The CPU time of Node.js and its children with these arguments. */
async function processorSeconds(...args: readonly string[]): Promise<number> {
  const timed = await execa('bash', [
    ...['-c', 'TIMEFORMAT="%U %S"; time "$0" "$@" 2>/dev/null', process.execPath, ...args],
  ]);
  const [user = NaN, system = NaN] = timed.stderr.split(' ').map(Number);
  return user + system;
}
