import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findTerraform } from '@moult/operator/internal';
import { findOnPath } from '@moult/rehearsal/bootstrap';
import { execa } from 'execa';
import { CannotBuild } from './cannot-build.js';

/** The provider version that stacks require. It must match `bootstrap/provider.ts`. */
const configuration = {
  terraform: { required_providers: { aws: { source: 'hashicorp/aws', version: '5.100.0' } } },
};

/** Terraform's folder in the image. */
const home = '/opt/moult/terraform';

/** The provider comes only from the image, so commands download nothing. */
const commandLineConfiguration = `disable_checkpoint = true
provider_installation {
  filesystem_mirror {
    path    = "${home}/providers"
    include = ["*/*/*"]
  }
}
`;

/**
 * Copies this host's Terraform, the AWS provider and their licences into a folder. `terraform init` gets the provider from a local mirror
 * or from the registry.
 */
export async function writeTerraform(folder: string): Promise<void> {
  const { binary, env } = findTerraform(process.env);
  const path = binary.includes('/') ? binary : await findOnPath({ env: process.env }, binary);
  if (path === undefined) throw new CannotBuild('terraform is not on the PATH.', 'npm run bootstrap');
  const work = await mkdtemp(join(tmpdir(), 'moult-provider-'));
  try {
    await writeFile(join(work, 'main.tf.json'), JSON.stringify(configuration));
    const cleared = { TF_DATA_DIR: '', TF_CLI_ARGS: '', TF_WORKSPACE: '', ...env };
    await execa(path, ['init', '-input=false', '-no-color'], { cwd: work, env: cleared });
    await mkdir(folder, { recursive: true });
    const providers = join(folder, 'providers');
    await cp(join(work, '.terraform/providers'), providers, { recursive: true, dereference: true });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  await cp(path, join(folder, 'terraform'), { dereference: true });
  await cp(join(import.meta.dirname, 'licences'), join(folder, 'licences'), { recursive: true });
  await writeFile(join(folder, 'terraform.rc'), commandLineConfiguration);
}
