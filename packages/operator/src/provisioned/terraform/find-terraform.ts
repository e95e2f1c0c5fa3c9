import { existsSync } from 'node:fs';
import { variable } from '@moult/aws/internal';
import { z } from 'zod';
import { oldestTerraform } from './explain.js';

/** Which terraform to run and how it finds its provider, from the environment. */
export interface TerraformFinding {
  readonly binary: string;
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Locates Terraform and its CLI configuration. `MOULT_TERRAFORM` and `MOULT_TF_CLI_CONFIG_FILE` take precedence over `terraform` on the
 * PATH. A configuration file that does not exist is omitted, because Terraform would complain about it.
 */
export function findTerraform(environment: Readonly<Record<string, string | undefined>>): TerraformFinding {
  const named = ['MOULT_TF_CLI_CONFIG_FILE', 'TF_CLI_CONFIG_FILE'].map((name) => variable(environment, name));
  const file = named.find((path) => path !== undefined && existsSync(path)) ?? '';
  return {
    binary: variable(environment, 'MOULT_TERRAFORM') ?? 'terraform',
    env: { TF_CLI_CONFIG_FILE: file },
  };
}

const versionSchema = z.object({ terraform_version: z.string() });

/** Explains a failure if Terraform is missing or too old, which its own error does not make clear. Null otherwise. */
export async function explainUnusable(
  binary: string,
  env: Readonly<Record<string, string>>,
): Promise<string | null> {
  const { execa } = await import('execa');
  const asked = await execa(binary, ['version', '-json'], {
    env,
    extendEnv: false,
    timeout: 20_000,
    reject: false,
  });
  if (asked.code === 'ENOENT') return `There is no program ${binary} here.`;
  const parsed = versionSchema.safeParse(jsonOf(asked.stdout));
  if (!parsed.success || !isOlder(parsed.data.terraform_version, oldestTerraform)) return null;
  return `Terraform ${parsed.data.terraform_version} is too old.`;
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Whether a version is older than another, comparing only major and minor numbers. Pure. */
function isOlder(version: string, than: string): boolean {
  const numbers = (text: string): number[] => text.split('.').map((part) => Number.parseInt(part, 10));
  const [[major = 0, minor = 0], [wantedMajor = 0, wantedMinor = 0]] = [numbers(version), numbers(than)];
  return major < wantedMajor || (major === wantedMajor && minor < wantedMinor);
}
