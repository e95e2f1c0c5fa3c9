import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtempDisposable, readFile, rename, rm, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { z } from 'zod';
import { findCliConfig, type Program } from './cli-config.js';

// Terraform's own plugin cache is not used: it is unsafe for concurrent commands, and a folder without a lock file downloads again.

type Variables = Readonly<Record<string, string | undefined>>;

/** The version of the AWS provider that @cdktf/provider-aws 20.1.0 writes into every stack. */
export const providerVersion = '5.100.0';

/** The registry host of `hashicorp/aws` for each program. OpenTofu has its own, and ignores mirrors of Terraform's. */
export const registries = { Terraform: 'registry.terraform.io', OpenTofu: 'registry.opentofu.org' } as const;

/** The folder of the downloads that all of a user's projects share. */
export function findCacheFolder({ XDG_CACHE_HOME: cache = '', HOME: home = homedir() }: Variables): string {
  return join(isAbsolute(cache) ? cache : join(home, '.cache'), 'moult');
}

/** The filesystem mirror that keeps the AWS provider after its first download. */
export function findProviderCache(variables: Variables): string {
  return join(findCacheFolder(variables), 'providers');
}

/** HashiCorp's name for a platform: `linux_amd64`. */
export function formatPlatform(host: { readonly platform: string; readonly arch: string }): string {
  return `${host.platform}_${host.arch === 'x64' ? 'amd64' : host.arch}`;
}

function locatePackage(mirror: string, registry: string): string {
  return join(mirror, registry, 'hashicorp/aws', providerVersion, formatPlatform(process));
}

/** The path of the CLI configuration, if it says where providers come from. The cache never overrides such a choice. */
export function findInstallationConfig(variables: Variables, program: Program): Promise<string | undefined> {
  const { TF_CLI_CONFIG_FILE: named = '', ...others } = variables;
  return findCliConfig(existsSync(named) ? variables : others, /^[\s{"]*provider_installation\b/m, program);
}

/**
 * Runs `terraform init` in `folder` through `initialise`, which receives additional arguments. The provider comes from the cache if it is
 * there. Otherwise Terraform downloads it and verifies the publisher's signature, and only then does it enter the cache.
 */
export async function initialiseWithCache(
  { binary, folder, env }: { readonly binary: string; readonly folder: string; readonly env: Variables },
  initialise: (args: readonly string[]) => Promise<unknown>,
): Promise<void> {
  const cache = findProviderCache(env);
  const program = (await needsOnlyCachedProvider(folder)) ? await detectProgram(binary, env) : undefined;
  if (program === undefined || (await findInstallationConfig(env, program)) !== undefined) {
    await initialise([]);
  } else if (existsSync(locatePackage(cache, registries[program]))) {
    await initialise([`-plugin-dir=${cache}`]);
  } else {
    const installed = join(folder, '.terraform/providers');
    const packages = Object.values(registries).map((registry) => ({
      local: locatePackage(installed, registry),
      cached: locatePackage(cache, registry),
    }));
    // Terraform cannot install over a link into a cache that was deleted.
    for (const { local } of packages) if (!existsSync(local)) await rm(local, { force: true });
    await initialise([]);
    if (!(await isSigned(folder))) return;
    for (const { local, cached } of packages) await moveToCache(local, cached);
  }
}

const stackSchema = z.object({
  terraform: z.object({
    required_providers: z.strictObject({ aws: z.object({ version: z.literal(providerVersion) }) }),
  }),
});

/** With `-plugin-dir`, Terraform would find no other provider or version. */
async function needsOnlyCachedProvider(folder: string): Promise<boolean> {
  try {
    return stackSchema.safeParse(JSON.parse(await readFile(join(folder, 'cdk.tf.json'), 'utf8'))).success;
  } catch {
    return false;
  }
}

/** Terraform locks `zh:` hashes only from a registry's signed list of checksums, never for a provider from a local mirror. */
async function isSigned(folder: string): Promise<boolean> {
  return (await readFile(join(folder, '.terraform.lock.hcl'), 'utf8').catch(() => '')).includes('"zh:');
}

/** Identifies the program by its version output, because OpenTofu is often installed as `terraform`. */
async function detectProgram(binary: string, env: Variables): Promise<Program> {
  const { execa } = await import('execa');
  const { stdout } = await execa(binary, ['version'], {
    env,
    extendEnv: false,
    reject: false,
    timeout: 20_000,
  });
  return /^OpenTofu/m.test(stdout) ? 'OpenTofu' : 'Terraform';
}

/** Replaces a downloaded provider by a link into the cache. The download may itself be a link, into the user's plugin cache. */
async function moveToCache(local: string, cached: string): Promise<void> {
  if (!existsSync(local)) return;
  try {
    await copyAtomically(local, cached);
  } catch {
    // The cache is read-only or full, or a concurrent command has filled it. This folder keeps its own copy.
    return;
  }
  await rm(local, { recursive: true });
  await symlink(cached, local);
}

async function copyAtomically(source: string, target: string): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  await using work = await mkdtempDisposable(join(dirname(target), '.part-'));
  await cp(source, join(work.path, 'package'), { recursive: true, dereference: true });
  await rename(join(work.path, 'package'), target);
}
