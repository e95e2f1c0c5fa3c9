import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findInstallationConfig } from './provider-cache.js';

test.each(['.terraformrc', '.terraform.d/mirror.tfrc', '.tofurc', '.config/opentofu/tofurc'])(
  'a provider mirror in %s counts, unless TF_CLI_CONFIG_FILE names another file that exists',
  async (name) => {
    const HOME = await mkdtemp(join(tmpdir(), 'moult-home-'));
    onTestFinished(() => rm(HOME, { recursive: true }));
    const file = join(HOME, name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, 'provider_installation {\n  filesystem_mirror { path = "/mirror" }\n}\n');
    const named = { HOME, TF_CLI_CONFIG_FILE: join(HOME, 'other') };

    expect(await findInstallationConfig({ HOME })).toBe(file);
    expect(await findInstallationConfig(named)).toBe(file);
    await writeFile(named.TF_CLI_CONFIG_FILE, '');
    expect(await findInstallationConfig(named)).toBeUndefined();
  },
);
