// @module-tag programs
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Machine } from './probe.js';
import { cliConfiguration, probeProvider } from './provider.js';
import { probeTerraform } from './terraform.js';
import { type FakePath, createFakePath } from './test-support/fake-path.js';
import { machine } from './test-support/machine.js';

let home: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'moult-home-'));
});

afterEach(async () => {
  await rm(home, { recursive: true, force: true });
});

const terraform = { terraform: 'echo "Terraform v1.11.4"; echo "on linux_amd64"' };
const tofu = { tofu: 'echo "OpenTofu v1.10.6"; echo "on linux_amd64"' };

/** A platform that no real mirror on this host serves, so that only the test's own mirror is found. */
const at = (bin: FakePath, changes: Partial<Machine> = {}): Machine =>
  machine({
    arch: 'imagined',
    stateDir: home,
    env: { HOME: home, PATH: bin.path, TF_PLUGIN_CACHE_DIR: mirror() },
    ...changes,
  });
const mirror = (): string => join(home, 'mirror');
const rc = (): string => join(home, 'terraform.rc');

async function mirrored(registry: string): Promise<void> {
  await mkdir(join(mirror(), registry, 'hashicorp/aws/5.100.0/linux_imagined'), { recursive: true });
}

describe('the provider comes from the registry of the installed binary', () => {
  test.each([
    ['Terraform', terraform, 'registry.terraform.io'],
    ['OpenTofu', tofu, 'registry.opentofu.org'],
    ['OpenTofu under the name terraform', { terraform: tofu.tofu }, 'registry.opentofu.org'],
    ['no binary yet, because the bootstrap downloads Terraform', {}, 'registry.terraform.io'],
  ])('%s', async (_, commands, registry) => {
    await using bin = await createFakePath(commands);
    await mirrored(registry);
    const probe = await probeProvider(at(bin));
    expect(probe).toMatchObject({ kind: 'found', environment: { MOULT_TF_CLI_CONFIG_FILE: rc() } });
    const text = probe.kind === 'found' ? probe.files?.[rc()] : undefined;
    expect(text).toContain(`include = ["${registry}/hashicorp/aws"]`);
    expect(text).toContain(`exclude = ["${registry}/hashicorp/aws"]`);
  });

  test('a mirror of Terraform’s registry does not serve OpenTofu, and the message explains that', async () => {
    await using bin = await createFakePath(tofu);
    await mirrored('registry.terraform.io');
    expect(await probeProvider(at(bin))).toMatchObject({
      kind: 'missing',
      reason: expect.stringContaining('of registry.opentofu.org is in no mirror') as string,
      next: expect.stringContaining('tofu providers mirror') as string,
    });
  });

  test('a recent OpenTofu is preferred to an outdated Terraform, for the provider too', async () => {
    await using bin = await createFakePath({ terraform: 'echo "Terraform v1.5.7"', ...tofu });
    await mirrored('registry.opentofu.org');
    expect(await probeTerraform(at(bin))).toMatchObject({
      kind: 'found',
      detail: `OpenTofu 1.10.6 (${join(bin.path, 'tofu')})`,
    });
    expect(await probeProvider(at(bin))).toMatchObject({ kind: 'found' });
  });

  test('a mirror with a quote in its path cannot break out of the CLI configuration', () => {
    expect(cliConfiguration('/a "b"', 'registry.terraform.io')).toContain('path    = "/a \\"b\\""');
  });
});

test('a network mirror in the user’s CLI configuration needs no registry', async () => {
  await using bin = await createFakePath(terraform);
  await writeFile(join(home, '.terraformrc'), '# provider_installation {}\n');
  expect(await probeProvider(at(bin))).toMatchObject({ kind: 'missing' });
  await writeFile(join(home, '.terraformrc'), 'provider_installation {\r\n  network_mirror {}\r\n}\r\n');
  expect(await probeProvider(at(bin))).toMatchObject({ kind: 'found' });
});

test.each([
  ['OpenTofu', tofu, 'found'],
  ['Terraform', terraform, 'missing'],
])('a mirror in .tofurc counts only for OpenTofu: %s', async (_, commands, kind) => {
  await using bin = await createFakePath(commands);
  await writeFile(join(home, '.tofurc'), 'provider_installation {\n  network_mirror {}\n}\n');
  expect(await probeProvider(at(bin))).toMatchObject({ kind });
});
