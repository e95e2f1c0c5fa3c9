// @module-tag programs
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  findProviderCache,
  formatPlatform,
  initialiseWithCache,
  providerVersion,
  registries,
} from './provider-cache.js';

test.each([
  ['OpenTofu', false],
  ['Terraform', true],
] as const)('with a mirror in .tofurc, %s uses the provider cache: %s', async (program, usesCache) => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-home-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const env = { HOME: folder };
  const cache = findProviderCache(env);
  const cached = join(cache, registries[program], 'hashicorp/aws', providerVersion, formatPlatform(process));
  await mkdir(cached, { recursive: true });
  const binary = join(folder, 'terraform');
  await writeFile(binary, `#!/bin/sh\necho '${program} v1.11.4'\n`, { mode: 0o755 });
  await writeFile(join(folder, '.tofurc'), 'provider_installation {\n  network_mirror {}\n}\n');
  const stack = { terraform: { required_providers: { aws: { version: providerVersion } } } };
  await writeFile(join(folder, 'cdk.tf.json'), JSON.stringify(stack));

  const calls: (readonly string[])[] = [];
  await initialiseWithCache({ binary, folder, env }, (args) => Promise.resolve(calls.push(args)));
  expect(calls).toEqual([usesCache ? [`-plugin-dir=${cache}`] : []]);
});
