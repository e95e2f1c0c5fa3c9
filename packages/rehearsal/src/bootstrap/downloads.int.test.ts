import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findTerraform, Terraform } from '@moult/operator/internal';
import { formatPlatform, providerVersion, registries } from '@moult/operator/internal/provider-cache';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Machine } from './probe.js';
import { probeProvider } from './provider.js';
import { probeTerraform } from './terraform.js';
import { type HashiCorp, packRelease, publishProvider, serveHashiCorp } from './test-support/hashicorp.js';
import { install } from './test-support/install.js';
import { machine } from './test-support/machine.js';

let home: string;
let site: HashiCorp;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'moult-downloads-'));
  site = await serveHashiCorp();
});

afterEach(async () => {
  site[Symbol.dispose]();
  await rm(home, { recursive: true });
});

const online = (changes: Partial<Machine>): Machine =>
  machine({ offline: false, isRoot: false, stateDir: join(home, 'project'), fetch: site.fetch, ...changes });

describe.each([
  ['linux_amd64', { platform: 'linux', arch: 'x64' }],
  ['darwin_arm64', { platform: 'darwin', arch: 'arm64' }],
] as const)('Terraform for %s, on a host with an empty PATH', (platform, host) => {
  const { zip, sha256 } = packRelease('terraform', 'echo Terraform v1.11.4');

  // The path is the one in https://github.com/bitboxer/dotfiles/issues/4.
  beforeEach(() => void site.files.set(`/terraform/1.11.4/terraform_1.11.4_${platform}.zip`, zip));

  test('is downloaded, runs, and is found offline afterwards', async () => {
    const { environment } = await install(await probeTerraform(online(host), { [platform]: sha256 }));
    expect((await execa(environment?.['MOULT_TERRAFORM'] ?? '')).stdout).toBe('Terraform v1.11.4');
    expect(await probeTerraform(online({ ...host, offline: true }))).toMatchObject({ environment });
  });

  test('is refused unless it has the pinned checksum', async () => {
    await expect(install(await probeTerraform(online(host)))).rejects.toThrow(`has SHA-256 ${sha256}`);
    expect(await readdir(home)).toEqual([]);
  });
});

describe('the AWS provider, with a real Terraform', () => {
  const { binary } = findTerraform(process.env);
  const env = () => ({ HOME: home, PATH: process.env['PATH'], MOULT_TERRAFORM: binary });
  const cache = () => join(home, '.cache/moult/providers');
  const downloads = () => site.requests.filter((path) => path.endsWith('.zip')).length;
  let published: Awaited<ReturnType<typeof publishProvider>>;

  /** Writes a CLI configuration that sends both registries' requests to the test's server. */
  async function configure(settings = ''): Promise<void> {
    const hosts = Object.values(registries).map(
      (host) => `host "${host}" {\n  services = { "providers.v1" = "${site.origin}/v1/providers/" }\n}\n`,
    );
    await writeFile(join(home, '.terraformrc'), `disable_checkpoint = true\n${hosts.join('')}${settings}\n`);
  }

  /** Initialises a folder as `plan` does, and returns the real path of its provider. */
  async function initialise(name: string): Promise<string> {
    const folder = join(home, name);
    await mkdir(folder, { recursive: true });
    const terraform = { required_providers: { aws: { source: 'aws', version: providerVersion } } };
    await writeFile(join(folder, 'cdk.tf.json'), JSON.stringify({ terraform }));
    const { signal } = new AbortController();
    await new Terraform({
      binary,
      folder,
      log: join(folder, 'log'),
      env: {},
      inherited: env(),
      backend: [],
      onMessage: () => undefined,
      signals: { leave: signal, stop: signal },
    }).init();
    const installed = join(folder, '.terraform/providers');
    const [registry = ''] = await readdir(installed);
    return realpath(join(installed, registry, 'hashicorp/aws', providerVersion, formatPlatform(process)));
  }

  beforeEach(async () => {
    published = await publishProvider(site, home);
    await configure();
  });

  test('is downloaded by bootstrap, and then by no other project or command', async () => {
    await install(await probeProvider(online({ env: env() })));
    const requests = site.requests.length;
    const other = online({ env: env(), stateDir: join(home, 'other') });
    expect(await probeProvider(other)).toMatchObject({ kind: 'found' });
    expect(await initialise('prod')).toContain(cache());
    expect(site.requests).toHaveLength(requests);
    expect(downloads()).toBe(1);
  });

  test.each([
    ['without a plugin cache', ''],
    ['with the user’s plugin cache', 'plugin_cache_dir = "$HOME/plugins"'],
  ])('is downloaded once for all environments without bootstrap, %s', async (_, settings) => {
    await mkdir(join(home, 'plugins'));
    await configure(settings);
    expect(await initialise('staging')).toContain(cache());
    expect(await initialise('prod')).toContain(cache());
    expect(downloads()).toBe(1);
  });

  test('is downloaded again after the cache was deleted', async () => {
    await initialise('prod');
    await rm(cache(), { recursive: true });
    expect(await initialise('prod')).toContain(cache());
    expect(downloads()).toBe(2);
  });

  test('stays in the working folder if the cache cannot be written', async () => {
    await writeFile(join(home, '.cache'), '');
    expect(await initialise('prod')).toContain(join(home, 'prod'));
  });

  test.each([
    ['archive', /checksum/],
    ['checksums', /signature/],
  ] as const)('is refused and not cached if its %s file was changed', async (file, reason) => {
    const original = Buffer.from(site.files.get(published[file]) ?? '');
    site.files.set(published[file], Buffer.concat([original, Buffer.from('\n')]));
    await expect(install(await probeProvider(online({ env: env() })))).rejects.toThrow(reason);
    expect(existsSync(cache())).toBe(false);
  });

  test('comes from the user’s own mirror despite the cache, and an unsigned one never enters the cache', async () => {
    await initialise('first');
    const mirror = join(home, '.terraform.d/plugins');
    await cp(cache(), mirror, { recursive: true });
    await configure(`provider_installation {\n  filesystem_mirror { path = "${mirror}" }\n}`);
    expect(await initialise('configured')).toContain(mirror);
    await rm(cache(), { recursive: true });
    await configure();
    expect(await initialise('implied')).toContain(mirror);
    expect(existsSync(cache())).toBe(false);
  });
});
