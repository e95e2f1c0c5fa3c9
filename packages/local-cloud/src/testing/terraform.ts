import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { LocalCloud } from '../cloud.js';

const run = promisify(execFile);

/** The exit code and output of a Terraform command. */
export interface Ended {
  readonly code: number;
  readonly output: string;
}

/**
 * Runs Terraform (`MOULT_TERRAFORM`, or the one on the PATH) in its own directory, with only the cloud's client settings in its
 * environment.
 */
export interface Terraform extends AsyncDisposable {
  /** Runs a command. A failure is returned, not thrown. */
  (...args: string[]): Promise<Ended>;
}

/** Creates a temporary Terraform working directory with the given configuration. */
export async function openTerraform(cloud: LocalCloud, configuration: string): Promise<Terraform> {
  const directory = await mkdtemp(join(tmpdir(), 'local-cloud-terraform-'));
  const cliConfig = join(directory, 'terraform.rc');
  await writeFile(join(directory, 'main.tf'), configuration);
  await writeFile(cliConfig, await installation());
  const command = (...args: string[]) => terraform(cloud, { directory, cliConfig }, args);
  return Object.assign(command, {
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true }),
  });
}

/** Returns the provider installation settings that bootstrap wrote. Without them, Terraform uses its registry. */
async function installation(): Promise<string> {
  const file = process.env['MOULT_TF_CLI_CONFIG_FILE'] ?? '';
  return file === '' ? 'disable_checkpoint = true\n' : await readFile(file, 'utf8');
}

interface Place {
  readonly directory: string;
  readonly cliConfig: string;
}

async function terraform(
  cloud: LocalCloud,
  { directory, cliConfig }: Place,
  args: readonly string[],
): Promise<Ended> {
  const env = {
    PATH: process.env['PATH'],
    HOME: directory,
    ...cloud.env,
    AWS_EC2_METADATA_DISABLED: 'true',
    TF_CLI_CONFIG_FILE: cliConfig,
    TF_IN_AUTOMATION: '1',
    CHECKPOINT_DISABLE: '1',
    // Otherwise the provider spends much of its time on garbage collection, and on trace lines that Terraform discards.
    GOGC: '400',
    TF_LOG_SDK: 'off',
    TF_LOG_PROVIDER_AWS: 'off',
  };
  try {
    const binary = process.env['MOULT_TERRAFORM'] ?? 'terraform';
    const { stdout, stderr } = await run(binary, [...args, '-no-color'], {
      cwd: directory,
      env,
      timeout: 170_000,
    });
    return { code: 0, output: stdout + stderr };
  } catch (cause) {
    const ended = cause as { code?: number; stdout?: string; stderr?: string };
    return { code: ended.code ?? -1, output: `${ended.stdout ?? ''}${ended.stderr ?? ''}` };
  }
}
