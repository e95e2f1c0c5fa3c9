import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { Laboratory, scripts } from '@moult/laboratory';
import {
  condaFolder,
  type CondaPackage,
  findMicromamba,
  installFromCondaForge,
  readMachine,
} from '@moult/rehearsal/bootstrap';
import { expect, test } from 'vitest';

const { v1, v2 } = scripts.etcd;

const programs: readonly (CondaPackage & { readonly binary: string })[] = [
  {
    name: 'opentofu',
    binary: 'tofu',
    version: '1.11.5',
    build: 'ha770c72_0',
    sha256: 'e960bb0f76a530a78c50a36f9e4cbfc69c64dcf2162382a1d250afa7f8dca27b',
  },
  {
    name: 'terraform',
    binary: 'terraform',
    version: '1.15.5',
    build: 'h76a2195_0',
    sha256: 'd44ba975db5801a2e841c0aebfc1d6743c7010450ab38d196a259102e9cb7c1e',
  },
];

async function install(pinned: (typeof programs)[number]): Promise<string> {
  const machine = await readMachine(resolve(import.meta.dirname, '../../../.moult'));
  const binary = join(condaFolder(machine, pinned), 'bin', pinned.binary);
  if (existsSync(binary)) return binary;
  const micromamba = await findMicromamba(machine);
  if (micromamba === undefined) throw new Error('this test needs micromamba on Linux x86-64');
  await installFromCondaForge(machine, micromamba, pinned);
  return binary;
}

/** A CLI configuration that serves bootstrap's copy of the provider under the names of both registries. */
async function mirrorConfig(folder: string): Promise<string> {
  const own = await readFile(process.env['MOULT_TF_CLI_CONFIG_FILE'] ?? '', 'utf8');
  const [, source] = /path\s*=\s*"(.+)"/.exec(own) ?? [];
  if (source === undefined) throw new Error('this test needs a local mirror of the AWS provider');
  const mirror = join(folder, 'mirror');
  await mkdir(mirror);
  for (const registry of ['registry.terraform.io', 'registry.opentofu.org']) {
    await cp(join(source, 'registry.terraform.io'), join(mirror, registry), { recursive: true });
  }
  const file = join(folder, 'terraform.rc');
  await writeFile(
    file,
    `disable_checkpoint = true\nprovider_installation {\n  filesystem_mirror { path = "${mirror}" }\n}\n`,
  );
  return file;
}

test.each(programs)(
  'create, plan and upgrade work with $name $version',
  async (pinned) => {
    const binary = await install(pinned);
    await using lab = await Laboratory.open(etcd, 1);
    const env = { MOULT_TERRAFORM: binary, MOULT_TF_CLI_CONFIG_FILE: await mirrorConfig(lab.folder) };
    const steps = [
      [v1, 'create', 0],
      [v2, 'plan', 2],
      [v2, 'upgrade', 0],
      [v2, 'plan', 0],
    ] as const;
    for (const [release, command, expected] of steps) {
      const { code, said } = await lab.type([release, command], { env });
      expect(code, said).toBe(expected);
    }
    expect(JSON.parse(await lab.object('terraform/dev/etcd'))).toMatchObject({
      terraform_version: pinned.version,
    });
  },
  1_800_000,
);
