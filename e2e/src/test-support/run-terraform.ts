import { findTerraform } from '@moult/operator/internal';
import { execa } from 'execa';

/** A Terraform configuration that Moult did not generate. */
export interface OwnersConfiguration {
  readonly folder: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Environment variables with the cloud's endpoint and credentials. */
  readonly env: Readonly<Record<string, string>>;
}

/** The exit code and output of Terraform. */
export interface TerraformEnd {
  readonly exitCode?: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs Terraform as the owner of a configuration does. */
export async function runTerraform(
  { folder, variables, env: cloud }: OwnersConfiguration,
  args: readonly string[],
): Promise<TerraformEnd> {
  const { binary, env } = findTerraform(process.env);
  const given = Object.entries(variables).map(([name, value]) => [`TF_VAR_${name}`, value] as const);
  return execa(binary, [...args, '-no-color'], {
    cwd: folder,
    env: { ...cloud, ...env, ...Object.fromEntries(given), TF_IN_AUTOMATION: '1' },
    reject: false,
  });
}
