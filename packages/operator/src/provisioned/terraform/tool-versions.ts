import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Environment } from '@moult/report/internal';
import { z } from 'zod';
import { commandVariables } from '../../account/cloud-access.js';
import { childEnvironment } from '../../account/child-environment.js';
import { findTerraform } from './find-terraform.js';

/** The programs that worked on a cluster, with their versions: Node.js, Terraform, and the providers Terraform used there. */
export async function readToolVersions({
  folder,
  cloud = {},
}: {
  readonly folder: string;
  readonly cloud?: Parameters<typeof commandVariables>[0];
}): Promise<Environment['tools']> {
  return [
    { name: 'Node.js', version: process.versions.node },
    ...(await readTerraformVersions(folder, commandVariables(cloud))),
  ];
}

const versionSchema = z.object({
  terraform_version: z.string(),
  provider_selections: z.record(z.string(), z.string()).default({}),
});

/** The output of `terraform version` in the initialized directory below `folder`; `unknown` if it cannot be parsed. */
async function readTerraformVersions(
  folder: string,
  variables: ReturnType<typeof commandVariables>,
): Promise<Environment['tools']> {
  const files = await readdir(folder, { recursive: true }).catch(() => []);
  const lock = files.find((path) => path.endsWith('.terraform.lock.hcl'));
  const { binary, env } = findTerraform(variables);
  const { execa } = await import('execa');
  const { stdout } = await execa(binary, ['version', '-json'], {
    ...(lock === undefined ? {} : { cwd: dirname(join(folder, lock)) }),
    env: { ...childEnvironment('terraform', variables), ...env },
    extendEnv: false,
    timeout: 20_000,
    reject: false,
  });
  try {
    const { terraform_version: version, provider_selections: providers } = versionSchema.parse(
      JSON.parse(stdout),
    );
    const used = Object.entries(providers).map(([source, chosen]) => ({ name: source, version: chosen }));
    return [{ name: 'Terraform', version }, ...used];
  } catch {
    return [{ name: 'Terraform', version: 'unknown' }];
  }
}
