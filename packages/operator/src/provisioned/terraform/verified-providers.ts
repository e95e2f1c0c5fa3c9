import { createHash } from 'node:crypto';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { findCliConfig } from './cli-config.js';
import { formatPlatform } from './provider-cache.js';

// Every Terraform command hashes the 700 MB AWS provider to compare it with the lock file. `dev_overrides` skips that comparison, so Moult
// uses it for exactly the files that `terraform init` has verified. Only `init` needs the mirrors and tokens of the user's configuration.

type Variables = Readonly<Record<string, string | undefined>>;

const configFile = '.terraform/moult.tfrc';

/** Records the providers of a folder as verified. Call it only right after a successful `terraform init`. */
export async function recordVerifiedProviders(folder: string, env: Variables): Promise<void> {
  const config = await describeProviders(folder, env);
  if (config === null) await rm(join(folder, configFile), { force: true });
  else await writeFile(join(folder, configFile), config);
}

/**
 * The variables with which Terraform skips the providers' checksums. Safety rule: there are none if the lock file or a provider has changed
 * since `terraform init`, so that Terraform verifies it.
 */
export async function selectVerifiedProviders(
  folder: string,
  env: Variables,
): Promise<Readonly<Record<string, string>>> {
  const file = resolve(folder, configFile);
  return (await readOrEmpty(file)) === (await describeProviders(folder, env))
    ? { TF_CLI_CONFIG_FILE: file }
    : {};
}

/**
 * A CLI configuration that names the installed providers, with a fingerprint of their files. Null if one is not where it is expected, or if
 * the user has overrides of their own.
 */
export async function describeProviders(folder: string, env: Variables): Promise<string | null> {
  const lock = await readOrEmpty(join(folder, '.terraform.lock.hcl'));
  const locked = lock.matchAll(/^provider "([\w./-]+)" \{\s+version\s*=\s*"([\w.+-]+)"/gm);
  const providers = [...locked].map(([, source = '', version = '']) => ({
    source,
    path: join('.terraform/providers', source, version, formatPlatform(process)),
  }));
  // OpenTofu's files include Terraform's. An override that the program ignores costs only time.
  if (providers.length === 0 || (await findCliConfig(env, /dev_overrides/, 'OpenTofu')) !== undefined)
    return null;
  const files = await Promise.all(providers.map(({ path }) => identifyFiles(join(folder, path))));
  if (files.includes(null)) return null;
  const fingerprint = createHash('sha256').update(lock).update(JSON.stringify(files)).digest('hex');
  return [
    `# Written by Moult for the providers that terraform init has verified: ${fingerprint}`,
    'provider_installation {',
    '  dev_overrides {',
    ...providers.map(({ source, path }) => `    "${source}" = "${path}"`),
    '  }',
    '}\n',
  ].join('\n');
}

/** Identifies each file of a folder without reading it. Unlike the modification time, the change time cannot be set back after a write. */
async function identifyFiles(folder: string): Promise<readonly string[] | null> {
  const identify = async (name: string): Promise<string> => {
    const { ino, size, ctimeNs } = await stat(join(folder, name), { bigint: true });
    return [name, ino, size, ctimeNs].join(' ');
  };
  try {
    return await Promise.all((await readdir(folder)).toSorted().map(identify));
  } catch {
    return null;
  }
}

function readOrEmpty(file: string): Promise<string> {
  return readFile(file, 'utf8').catch(() => '');
}
