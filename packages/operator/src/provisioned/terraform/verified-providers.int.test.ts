import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findTerraform } from './find-terraform.js';
import { formatPlatform } from './provider-cache.js';
import { Terraform, TerraformFailed } from './terraform.js';

// The real Terraform runs a provider that only records its start, so every plan fails. What matters is which program it has started.

const source = 'registry.terraform.io/hashicorp/aws';

let folder: string;
let mirrored: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult providers-'));
  mirrored = join(folder, 'mirror', source, '1.0.0', formatPlatform(process));
  await writeProvider(mirrored, 'original');
  await writeCliConfig('');
  const terraform = { backend: { local: {} }, required_providers: { aws: { source, version: '1.0.0' } } };
  await writeFile(
    join(folder, 'cdk.tf.json'),
    JSON.stringify({ terraform, resource: { aws_vpc: { one: {} } } }),
  );
});

afterEach(() => rm(folder, { recursive: true }));

async function writeProvider(path: string, marker: string): Promise<void> {
  await mkdir(path, { recursive: true });
  const file = join(path, 'terraform-provider-aws_v1.0.0');
  await writeFile(file, `#!/bin/sh\n: >${marker}\n`, { mode: 0o755 });
  await utimes(file, 1, 1);
}

function writeCliConfig(overrides: string): Promise<void> {
  const mirror = `filesystem_mirror { path = "${folder}/mirror" }`;
  return writeFile(join(folder, '.terraformrc'), `provider_installation {\n${overrides}\n${mirror}\n}\n`);
}

async function initialise(): Promise<Terraform> {
  const { signal } = new AbortController();
  const terraform = new Terraform({
    binary: findTerraform(process.env).binary,
    folder,
    log: join(folder, 'terraform.log'),
    env: { HOME: folder, TF_CLI_CONFIG_FILE: '' },
    backend: [],
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
  });
  await terraform.init();
  return terraform;
}

async function readDiagnostics(work: Promise<unknown>): Promise<string> {
  const result = await work.catch((error: unknown) => error);
  return result instanceof TerraformFailed ? JSON.stringify(result.diagnostics) : '';
}

test('a provider from the user’s mirror is verified by init, and by no later command', async () => {
  await initialise();
  const terraform = await initialise();
  expect(await readDiagnostics(terraform.plan())).toContain('development overrides');
  expect([terraform.calls, existsSync(join(folder, 'original'))]).toEqual([1, true]);
});

test('a provider that changed after init is never started, even with the same size and modification time', async () => {
  const terraform = await initialise();
  await writeProvider(mirrored, 'replaced');
  expect(await readDiagnostics(terraform.plan())).toContain('checksums');
  expect(await readDiagnostics(initialise())).toContain('checksums');
  expect(await readDiagnostics(terraform.plan())).toContain('checksums');
  expect(existsSync(join(folder, 'replaced'))).toBe(false);
});

test('a provider is not started once the lock file has another checksum', async () => {
  const terraform = await initialise();
  const lock = join(folder, '.terraform.lock.hcl');
  await writeFile(lock, (await readFile(lock, 'utf8')).replace(/h1:.{8}/, 'h1:AAAAAAAA'));
  expect(await readDiagnostics(terraform.plan())).toContain('checksums');
  expect(existsSync(join(folder, 'original'))).toBe(false);
});

test('an identical copy of the provider is verified again, and then used', async () => {
  await initialise();
  await writeProvider(mirrored, 'original');
  const terraform = await initialise();
  expect(terraform.calls).toBe(1);
  expect(await readDiagnostics(terraform.plan())).toContain('development overrides');
});

test('the user’s own override of the provider takes precedence', async () => {
  await initialise();
  await writeProvider(join(folder, 'build'), 'patched');
  await writeCliConfig(`dev_overrides { "${source}" = "${folder}/build" }`);
  await readDiagnostics((await initialise()).plan());
  expect(['original', 'patched'].filter((marker) => existsSync(join(folder, marker)))).toEqual(['patched']);
});
