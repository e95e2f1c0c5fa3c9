import { readdir } from 'node:fs/promises';
import { execa, type Options } from 'execa';
import type { Machine } from './probe.js';

/** Installs Debian packages. On failure, the error includes apt's output. */
export async function installDebianPackages(machine: Machine, packages: readonly string[]): Promise<void> {
  // Offline, use the existing package lists: a local mirror may still have the packages.
  if (!machine.offline) await readPackageLists(machine);
  // A new host's unattended upgrades may hold dpkg's lock for minutes.
  await execa(
    'apt-get',
    ['install', '-y', '-qq', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=300', ...packages],
    aptOptions(machine),
  );
}

/** The version that apt would install according to the current package lists; undefined if they lack the package. */
export async function findDebianCandidate(machine: Machine, name: string): Promise<string | undefined> {
  const policy = await execa('apt-cache', ['policy', name], {
    ...aptOptions(machine),
    reject: false,
    timeout: 10_000,
  });
  const version = /Candidate: (\S+)/.exec(policy.stdout)?.[1];
  return version === '(none)' ? undefined : version;
}

/** Whether apt has package lists. A fresh container image has none, so apt finds no package there. */
export async function hasPackageLists(machine: Machine): Promise<boolean> {
  return (await readdir(machine.packageLists).catch(() => [])).some((file) => file.includes('_Packages'));
}

/**
 * Runs `apt-get update`, and tolerates a failure, which one broken third-party source causes. Call it only when installing, never in a
 * probe: it changes the host and may take minutes.
 */
export async function readPackageLists(machine: Machine): Promise<void> {
  await execa('apt-get', ['update', '-qq'], { ...aptOptions(machine), reject: false });
}

function aptOptions(machine: Machine) {
  const env = { ...machine.env, DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C' };
  return { env, extendEnv: false, timeout: 600_000 } as const satisfies Options;
}
