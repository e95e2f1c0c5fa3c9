import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  describeSource,
  findOwnEnvironment,
  motoImage,
  findInstalledMoto,
  serveMoto,
  testedMoto,
} from '@moult/local-cloud/internal/moto';
import { execa } from 'execa';
import { installDebianPackages } from './debian.js';
import { installFolder } from './install-folder.js';
import { findOnPath } from './on-path.js';
import { canInstallDebianPackages, type Found, type Machine, type Probe } from './probe.js';

const name = 'moto';

/** How long a successful trial start counts (ms). It takes seconds; a day spares most runs the wait, and still notices a change. */
const trialValidMs = 24 * 3600 * 1000;

/** Time limit of an installation step (ms). About 60 MB are downloaded, and the network may be slow. */
const installMs = 900_000;

/**
 * Checks that the moto which the local cloud would use starts, and is the tested version. Otherwise it offers a virtual environment, which
 * the local cloud prefers to any other moto, or without a suitable Python the image. `needsPython` rules the image out.
 */
export async function probeMoto(machine: Machine, { needsPython = false } = {}): Promise<Probe> {
  const present = await tryPresentMoto(machine, needsPython).catch(() => undefined);
  if (present !== undefined) return present;
  if (machine.offline) {
    const reason = `the local cloud's AWS emulator is not installed in version ${testedMoto}, or does not start.`;
    return { kind: 'missing', name, reason, next: 'run the same command once without MOULT_OFFLINE' };
  }
  const what = `${testedMoto} for the local cloud`;
  return { kind: 'installable', name, what, install: () => install(machine, needsPython) };
}

/** Starts and stops moto as the local cloud does. Throws with the reason if it is unsuitable. */
async function tryPresentMoto({ env, stateDir, now }: Machine, needsPython: boolean): Promise<Found> {
  const source = await findInstalledMoto(env['PATH'] ?? '', env);
  if (source === undefined || (needsPython && source.kind === 'container'))
    throw new Error('moto was not found');
  const found = { kind: 'found', name, detail: `${testedMoto} (${describeSource(source)})` } as const;
  const record = join(stateDir, 'moto-answered');
  const [, triedAt, tried] = /^(\d+) (.+)\n$/.exec(await readFile(record, 'utf8').catch(() => '')) ?? [];
  const age = now - Number(triedAt);
  // A timestamp in the future comes from a wrong clock, and is ignored.
  if (tried === found.detail && age >= 0 && age < trialValidMs) return found;
  await using server = await serveMoto(source, `bootstrap-${String(process.pid)}`, env);
  if (server.version !== testedMoto)
    throw new Error(`${describeSource(source)} is not version ${testedMoto}`);
  return { ...found, files: { [record]: `${String(now)} ${found.detail}\n` } };
}

async function install(machine: Machine, needsPython: boolean): Promise<Found> {
  const python = (await findPython(machine)) ?? (await installPython(machine));
  if (python !== undefined) await createEnvironment(machine, python);
  else if (needsPython) throw new Error('the tests need Python 3.10 or newer, with its module venv');
  else await run(machine, 'docker', ['pull', '--quiet', motoImage]);
  return await tryPresentMoto(machine, needsPython);
}

/** A Python that is new enough for moto, and can create a virtual environment with pip. Debian ships that part separately. */
async function findPython(machine: Machine): Promise<string | undefined> {
  const check = ['-c', 'import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 10))'];
  const candidates = [join(machine.systemRoot, 'usr/bin/python3'), await findOnPath(machine, 'python3')];
  for (const python of candidates.filter((path) => path !== undefined)) {
    const options = { env: machine.env, extendEnv: false, reject: false, timeout: 20_000 };
    if (!(await execa(python, check, options)).failed) return python;
  }
  return undefined;
}

async function installPython(machine: Machine): Promise<string | undefined> {
  if (!canInstallDebianPackages(machine)) return undefined;
  await installDebianPackages(machine, ['python3-venv']);
  return await findPython(machine);
}

async function createEnvironment(machine: Machine, python: string): Promise<void> {
  const target = findOwnEnvironment(machine.env);
  // The environment works after it is renamed, because moto is run as a module and not through a script with a fixed path.
  await installFolder(target, async (work) => {
    await run(machine, python, ['-m', 'venv', work]);
    await run(machine, join(work, 'bin/python3'), [
      '-m',
      'pip',
      'install',
      '--quiet',
      '--no-cache-dir',
      '--no-compile',
      // Only the files with the pinned hashes are installed, and none runs a build script.
      '--require-hashes',
      '--no-deps',
      '--only-binary=:all:',
      `--requirement=${join(import.meta.dirname, 'moto-requirements.txt')}`,
    ]);
    // An earlier environment stops working when the system's Python is upgraded.
    await rm(target, { recursive: true, force: true });
    return work;
  });
}

async function run({ env }: Machine, program: string, args: readonly string[]): Promise<void> {
  await execa(program, args, { env, extendEnv: false, stdin: 'ignore', timeout: installMs });
}
