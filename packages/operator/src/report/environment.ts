import { readdir } from 'node:fs/promises';
import { cpus, release, totalmem, type } from 'node:os';
import { dirname, join } from 'node:path';
import type { Environment } from '@moult/report';
import { z } from 'zod';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { childEnvironment } from '../program/child-environment.js';
import { findTerraform } from '../provisioned/terraform/find-terraform.js';

/** Where and with what a run is made, and what to type to have it again. */
export async function environmentOf(session: ClusterSession): Promise<Environment> {
  const { config, cloud, release: infra, typed } = session;
  const { environment: name, region } = config;
  return {
    kind: 'upgrade',
    name,
    cloud: cloud.kind,
    region,
    profile: null,
    seed: null,
    scenario: null,
    command: typed.again,
    machine: machineDescription(),
    tools: [...(await toolVersions(session)), infra.package],
  };
}

/** The machine that a run is made from, in a few words. */
export function machineDescription(): string {
  return `${type()} ${release()}, ${String(cpus().length)} processors, ${String(Math.round(totalmem() / 2 ** 30))} GiB`;
}

/** The programs that worked on a cluster, with their versions: Node.js, Terraform, and the providers Terraform used there. */
export async function toolVersions({
  folder,
}: Pick<ClusterSession, 'folder'>): Promise<Environment['tools']> {
  return [{ name: 'Node.js', version: process.versions.node }, ...(await terraformTools(folder))];
}

const versionSchema = z.object({
  terraform_version: z.string(),
  provider_selections: z.record(z.string(), z.string()).default({}),
});

/** What `terraform version` says where it was initialised below a folder; `unknown` when it says nothing that can be read. */
async function terraformTools(folder: string): Promise<Environment['tools']> {
  const files = await readdir(folder, { recursive: true }).catch(() => []);
  const lock = files.find((path) => path.endsWith('.terraform.lock.hcl'));
  const { binary, env } = findTerraform(process.env);
  const { execa } = await import('execa');
  const { stdout } = await execa(binary, ['version', '-json'], {
    ...(lock === undefined ? {} : { cwd: dirname(join(folder, lock)) }),
    env: { ...childEnvironment('terraform', process.env), ...env },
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
