import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findInstallationConfig } from './provider-cache.js';

test.each([
  ['.terraformrc', 'both programs'],
  ['.terraform.d/mirror.tfrc', 'both programs'],
  ['.tofurc', 'OpenTofu'],
  ['.config/opentofu/tofurc', 'OpenTofu'],
])(
  'a provider mirror in %s counts for %s, unless TF_CLI_CONFIG_FILE names another file that exists',
  async (name, readers) => {
    const HOME = await mkdtemp(join(tmpdir(), 'moult-home-'));
    onTestFinished(() => rm(HOME, { recursive: true }));
    const file = join(HOME, name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, 'provider_installation {\n  filesystem_mirror { path = "/mirror" }\n}\n');
    const named = { HOME, TF_CLI_CONFIG_FILE: join(HOME, 'other') };

    expect(await findInstallationConfig({ HOME }, 'Terraform')).toBe(
      readers === 'OpenTofu' ? undefined : file,
    );
    expect(await findInstallationConfig({ HOME }, 'OpenTofu')).toBe(file);
    expect(await findInstallationConfig(named, 'OpenTofu')).toBe(file);
    await writeFile(named.TF_CLI_CONFIG_FILE, '');
    expect(await findInstallationConfig(named, 'OpenTofu')).toBeUndefined();
  },
);
