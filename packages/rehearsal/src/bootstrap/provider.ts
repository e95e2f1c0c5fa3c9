import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  findCacheFolder,
  findInstallationConfig,
  findProviderCache,
  formatPlatform,
  initialiseWithCache,
  providerVersion as version,
  registries,
} from '@moult/operator/internal/provider-cache';
import { execa } from 'execa';
import { cleanValue } from '@moult/service/internal';
import { condaFolder, type CondaPackage, findMicromamba, installFromCondaForge } from './conda-forge.js';
import { isReachable } from './download.js';
import type { Found, Machine, Probe } from './probe.js';
import { findBinary } from './terraform.js';

const name = 'AWS provider';
const provider = 'hashicorp/aws';

/** The conda-forge package to install if the registry is unreachable. Its `plugins` folder is a filesystem mirror of Terraform's registry. */
const condaPackage: CondaPackage = {
  name: 'terraform-provider-aws',
  version,
  build: 'h520bb56_0',
  sha256: 'c38b4cb0e755103ffc7aacc88ea3afa914aaf12389fa672843f524587f494dd4',
};

type Registry = (typeof registries)[keyof typeof registries];

/** Time limit of the download (ms). The archive has 150 MB, and the network may be slow. */
const downloadMs = 900_000;

/**
 * Finds the AWS provider in a filesystem mirror on this host, or leaves it to the user's own CLI configuration. Otherwise it offers a
 * download into the user's cache, from the public registry or else from conda-forge.
 */
export async function probeProvider(machine: Machine): Promise<Probe> {
  const chosen = cleanValue(machine.env['MOULT_TF_CLI_CONFIG_FILE'] ?? '');
  if (existsSync(chosen)) return found(`as ${chosen} configures`);
  const maker = (await findBinary(machine))?.maker ?? 'Terraform';
  const registry = registries[maker];
  const mirror = findMirror(machine, registry, await listMirrorCandidates(machine));
  if (mirror !== undefined) return foundInMirror(machine, mirror, registry);
  const configured = await findInstallationConfig(machine.env, maker);
  if (configured !== undefined)
    return { ...found(`as ${configured} configures`), environment: { MOULT_TF_CLI_CONFIG_FILE: '' } };
  return await offerDownload(machine, maker);
}

async function offerDownload(machine: Machine, maker: keyof typeof registries): Promise<Probe> {
  const registry = registries[maker];
  if (!machine.offline && (await isReachable(machine, `https://${registry}/.well-known/terraform.json`))) {
    const what = `${version} from ${registry}`;
    return { kind: 'installable', name, what, install: () => installFromRegistry(machine, registry) };
  }
  // Offer the provider from conda-forge only for Terraform, because OpenTofu ignores mirrors of Terraform's registry.
  const micromamba = maker === 'Terraform' ? await findMicromamba(machine) : undefined;
  if (micromamba !== undefined) {
    const what = `${version} from conda-forge`;
    return { kind: 'installable', name, what, install: () => installWithMicromamba(machine, micromamba) };
  }
  const reason = `provider hashicorp/aws ${version} of ${registry} is in no mirror on this machine, and the registry is unreachable.`;
  const command = maker === 'OpenTofu' ? 'tofu' : 'terraform';
  const next = `on a machine with a network: ${command} providers mirror DIR; then copy DIR to ~/.terraform.d/plugins here`;
  return { kind: 'missing', name, reason, next };
}

/** Initialises an empty configuration, for which Terraform downloads the provider and verifies its signature. */
async function installFromRegistry(machine: Machine, registry: Registry): Promise<Found> {
  const binary = (await findBinary(machine))?.path ?? 'terraform';
  await mkdir(machine.stateDir, { recursive: true });
  const folder = await mkdtemp(join(machine.stateDir, 'provider-'));
  try {
    const terraform = { required_providers: { aws: { source: provider, version } } };
    await writeFile(join(folder, 'cdk.tf.json'), JSON.stringify({ terraform }));
    const cleared = { TF_DATA_DIR: '', TF_CLI_ARGS: '', TF_CLI_ARGS_init: '', TF_WORKSPACE: '' };
    const env = { ...machine.env, ...cleared, CHECKPOINT_DISABLE: '1' };
    const options = { cwd: folder, env, extendEnv: false, timeout: downloadMs };
    await initialiseWithCache({ binary, folder, env }, (args) =>
      execa(binary, ['init', '-input=false', '-no-color', ...args], options),
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  const mirror = findMirror(machine, registry, await listMirrorCandidates(machine));
  if (mirror === undefined) throw new Error(`it could not be saved in ${findProviderCache(machine.env)}`);
  return foundInMirror(machine, mirror, registry);
}

const condaMirror = (stateDir: string): string => join(condaFolder({ stateDir }, condaPackage), 'plugins');

async function installWithMicromamba(machine: Machine, micromamba: string): Promise<Found> {
  const cache = findCacheFolder(machine.env);
  await installFromCondaForge({ ...machine, stateDir: cache }, micromamba, condaPackage);
  return foundInMirror(machine, condaMirror(cache), registries.Terraform);
}

function foundInMirror({ stateDir, env }: Machine, mirror: string, registry: Registry): Found {
  // The configuration of a cached mirror disappears with the cache, so that later commands download the provider again instead of failing.
  const isCached = mirror.startsWith(findCacheFolder(env));
  const file = isCached ? join(mirror, `${registry}.rc`) : join(stateDir, 'terraform.rc');
  return {
    ...found(`mirror ${mirror}`),
    environment: { MOULT_TF_CLI_CONFIG_FILE: file },
    files: { [file]: cliConfiguration(mirror, registry) },
  };
}

function found(from: string): Found {
  return { kind: 'found', name, detail: `${version} (${from})` };
}

/**
 * The folders to search for a mirror: Terraform's implied ones, the project's, those directly below common installation folders, and the
 * user's cache.
 */
async function listMirrorCandidates(machine: Machine): Promise<string[]> {
  const home = machine.env['HOME'] ?? homedir();
  const system = (path: string): string => join(machine.systemRoot, path);
  const implied = [
    machine.env['TF_PLUGIN_CACHE_DIR'],
    join(home, '.terraform.d/plugins'),
    join(home, '.local/share/terraform/plugins'),
    system('usr/local/share/terraform/plugins'),
    system('usr/share/terraform/plugins'),
  ].filter((path) => path !== undefined);
  const parents = ['opt', 'srv', 'usr/local/share', 'var/lib'].map(system);
  const children = await Promise.all(
    parents.map(async (parent) =>
      (await readdir(parent).catch(() => [])).map((child) => join(parent, child)),
    ),
  );
  const cached = [condaMirror(findCacheFolder(machine.env)), findProviderCache(machine.env)];
  return [...implied, condaMirror(machine.stateDir), ...children.flat(), ...cached];
}

/** The first folder that has the pinned provider for this platform, packed or unpacked. */
function findMirror(
  machine: Pick<Machine, 'platform' | 'arch'>,
  registry: Registry,
  candidates: readonly string[],
): string | undefined {
  const platform = formatPlatform(machine);
  const layouts = [join(version, platform), `terraform-provider-aws_${version}_${platform}.zip`];
  return candidates.find((candidate) =>
    layouts.some((layout) => existsSync(join(candidate, registry, provider, layout))),
  );
}

/** A CLI configuration that takes the provider only from the mirror, so that `init` never waits for an unreachable registry. */
export function cliConfiguration(mirror: string, registry: Registry): string {
  return [
    'disable_checkpoint = true',
    'provider_installation {',
    '  filesystem_mirror {',
    `    path    = ${JSON.stringify(mirror)}`,
    `    include = ["${registry}/${provider}"]`,
    '  }',
    '  direct {',
    `    exclude = ["${registry}/${provider}"]`,
    '  }',
    '}',
    '',
  ].join('\n');
}
