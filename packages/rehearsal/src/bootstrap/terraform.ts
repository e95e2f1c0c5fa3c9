import { createHash } from 'node:crypto';
import { chmod, mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatPlatform } from '@moult/operator/internal/provider-cache';
import { execa } from 'execa';
import { unzipSync } from 'fflate';
import { cleanValue } from '@moult/service/internal';
import { condaFolder, type CondaPackage, findMicromamba, installFromCondaForge } from './conda-forge.js';
import { download, isReachable } from './download.js';
import { findOnPath } from './on-path.js';
import type { Found, Machine, Probe } from './probe.js';
import { atLeast } from './version.js';

const name = 'Terraform';
/** 1.10 brought `use_lockfile` to the S3 backend, which the state lock relies on. */
const minimum = '1.10.0';
const pinned = '1.11.4';

/** SHA-256 of HashiCorp's release archives of the pinned version, from its published SHA256SUMS. */
const archives: Readonly<Record<string, string>> = {
  linux_amd64: '1ce994251c00281d6845f0f268637ba50c0005657eb3cf096b92f753b42ef4dc',
  linux_arm64: 'a43d1d0da9b9bab214a8305a39db0e40869572594ccf50c416a7756499143633',
  darwin_amd64: 'a56d5002b9f7647291faccc3dd1a70350e60fb61e4c45037629508b8fdc2575b',
  darwin_arm64: '867e0808fa971217043e25b7a792b10720c79b1546f8a68479b74f138be73e18',
};

/** The conda-forge package to install if HashiCorp's download site is unreachable. */
const condaPackage: CondaPackage = {
  name: 'terraform',
  version: '1.11.2',
  build: 'h76a2195_0',
  sha256: '7c671f95d7dda7e554aae1584a190df4500755b1002455700ae50082e8ebb553',
};

/** A Terraform or OpenTofu binary. */
export interface Binary {
  readonly path: string;
  /** Whether the binary is Terraform or OpenTofu. They use different provider registries. */
  readonly maker: 'Terraform' | 'OpenTofu';
  readonly version: string;
}

/**
 * The binary in `MOULT_TERRAFORM`, Terraform or OpenTofu from the PATH, the copy downloaded earlier, or a pinned download from HashiCorp or
 * else conda-forge. `checksums` has the archives' SHA-256 by platform.
 */
export async function probeTerraform(
  machine: Machine,
  checksums: typeof archives = archives,
): Promise<Probe> {
  const binaries = await findBinaries(machine);
  const fit = binaries.find(isNewEnough);
  const chosen = readChosenBinary(machine);
  if (chosen !== '') {
    // The user's choice is not saved, so that it ends when the variable is unset.
    if (fit !== undefined) return { ...found(fit), environment: {} };
    const reason = `MOULT_TERRAFORM is ${chosen}, which is not Terraform or OpenTofu ${minimum} or newer.`;
    return { kind: 'missing', name, reason, next: 'correct or unset MOULT_TERRAFORM' };
  }
  if (fit !== undefined) return found(fit);
  const sha256 = checksums[formatPlatform(machine)];
  if (!machine.offline && sha256 !== undefined && (await isReachable(machine, archiveUrl(machine)))) {
    const what = `${pinned} from HashiCorp's releases`;
    return { kind: 'installable', name, what, install: () => install(machine, sha256) };
  }
  const micromamba = await findMicromamba(machine);
  if (micromamba !== undefined) {
    const what = `${condaPackage.version} from conda-forge`;
    return { kind: 'installable', name, what, install: () => installWithMicromamba(machine, micromamba) };
  }
  const next = `install Terraform ${pinned} (developer.hashicorp.com/terraform/install)`;
  return { kind: 'missing', name, reason: describeUnfitBinary(binaries), next };
}

const condaBinary = (machine: Machine): string =>
  join(condaFolder(machine, condaPackage), 'bin', 'terraform');

async function installWithMicromamba(machine: Machine, micromamba: string): Promise<Found> {
  await installFromCondaForge(machine, micromamba, condaPackage);
  return found({ path: condaBinary(machine), maker: 'Terraform', version: condaPackage.version });
}

/** The binary that will apply the stacks. Undefined until Terraform is installed. */
export async function findBinary(machine: Machine): Promise<Binary | undefined> {
  return (await findBinaries(machine)).find(isNewEnough);
}

const readChosenBinary = ({ env }: Machine): string => cleanValue(env['MOULT_TERRAFORM'] ?? '');

/** The installed binaries, in order of preference. */
async function findBinaries(machine: Machine): Promise<Binary[]> {
  const downloaded = join(machine.stateDir, 'bin', 'terraform');
  const onIt = await Promise.all([findOnPath(machine, 'terraform'), findOnPath(machine, 'tofu')]);
  const usual = [...onIt, downloaded, condaBinary(machine)].filter((path) => path !== undefined);
  const chosen = readChosenBinary(machine);
  const candidates = chosen === '' ? usual : [chosen];
  const answers = await Promise.all(candidates.map((path) => ask(path, machine)));
  return answers.filter((binary) => binary !== undefined);
}

const isNewEnough = ({ version }: Binary): boolean => atLeast(version, minimum);

function describeUnfitBinary([first]: readonly Binary[]): string {
  if (first === undefined)
    return 'neither terraform nor tofu is on the PATH, and Terraform cannot be downloaded.';
  return `${first.path} is ${first.version}, and Moult needs ${minimum} or newer.`;
}

/** Identifies a binary by its version output, because OpenTofu is often installed as `terraform`. */
async function ask(path: string, machine: Machine): Promise<Binary | undefined> {
  // Ignore the CLI configuration, because a broken one would add warnings to the output.
  const env = { ...machine.env, TF_CLI_CONFIG_FILE: '', CHECKPOINT_DISABLE: '1' };
  const answer = await execa(path, ['version'], { env, extendEnv: false, reject: false, timeout: 20_000 });
  if (answer.failed) return undefined;
  const [, maker, version] = /^(Terraform|OpenTofu) v(\S+)/m.exec(answer.stdout) ?? [];
  if (version === undefined) return undefined;
  return { path, maker: maker === 'OpenTofu' ? maker : 'Terraform', version };
}

function archiveUrl(machine: Machine): string {
  return `https://releases.hashicorp.com/terraform/${pinned}/terraform_${pinned}_${formatPlatform(machine)}.zip`;
}

async function install(machine: Machine, sha256: string): Promise<Found> {
  const binary = extractVerifiedBinary(await download(machine, archiveUrl(machine)), sha256);
  const folder = join(machine.stateDir, 'bin');
  await mkdir(folder, { recursive: true });
  const target = join(folder, 'terraform');
  // Renamed into place, so that a killed download never leaves half a binary under the final name.
  await writeFile(`${target}.part`, binary);
  await chmod(`${target}.part`, 0o755);
  await rename(`${target}.part`, target);
  return found({ path: target, maker: 'Terraform', version: pinned });
}

/** The `terraform` binary of a release archive whose SHA-256 is the expected one; throws on any other archive. */
function extractVerifiedBinary(archive: Uint8Array, sha256: string): Uint8Array {
  const actual = createHash('sha256').update(archive).digest('hex');
  if (actual !== sha256) {
    throw new Error(`the Terraform archive has SHA-256 ${actual}, expected ${sha256}: it was not installed`);
  }
  const binary = unzipSync(archive, { filter: (file) => file.name === 'terraform' })['terraform'];
  if (binary === undefined) throw new Error('the Terraform archive holds no file named terraform');
  return binary;
}

function found({ path, maker, version }: Binary): Found {
  const which = maker === 'OpenTofu' ? `OpenTofu ${version}` : version;
  return { kind: 'found', name, detail: `${which} (${path})`, environment: { MOULT_TERRAFORM: path } };
}
