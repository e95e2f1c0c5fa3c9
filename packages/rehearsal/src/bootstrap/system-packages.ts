import { existsSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { installDebianPackages } from './debian.js';
import { findOnPath } from './on-path.js';
import { canInstallDebianPackages, type Found, type Machine, type Probe } from './probe.js';

/** Commands and absolute paths, each with the Debian package that provides it. */
type Tools = Readonly<Record<string, string>>;

/** Checks the local cloud's host tools for networks, block devices and base images. */
export function probeSystemTools(machine: Machine): Promise<Probe> {
  return probeTools(machine, 'system tools', {
    ip: 'iproute2',
    iptables: 'iptables',
    losetup: 'mount',
    'mkfs.ext4': 'e2fsprogs',
    nsenter: 'util-linux',
    mmdebstrap: 'mmdebstrap',
    // mmdebstrap's package only recommends gpg and Debian's keyring, but without them apt on Ubuntu cannot verify Debian's archive.
    gpg: 'gpg',
    '/usr/share/keyrings/debian-archive-keyring.gpg': 'debian-archive-keyring',
    // Node.js brings its own CA certificates, but Terraform needs the system's. Other distributions keep them elsewhere.
    ...(canInstallDebianPackages(machine) ? { '/etc/ssl/certs/ca-certificates.crt': 'ca-certificates' } : {}),
  });
}

/** Checks the host tools that tests run, directly or through the images' scripts. */
export function probeTestTools(machine: Machine): Promise<Probe> {
  return probeTools(machine, 'test tools', {
    bzip2: 'bzip2',
    curl: 'curl',
    etcdctl: 'etcd-client',
    'gpg-agent': 'gpg-agent',
    jq: 'jq',
    openssl: 'openssl',
    ps: 'procps',
    python3: 'python3',
    script: 'bsdutils',
    'ssh-keygen': 'openssh-client',
    unzip: 'unzip',
    xz: 'xz-utils',
  });
}

async function probeTools(machine: Machine, name: string, tools: Tools): Promise<Probe> {
  const found: Found = { kind: 'found', name, detail: formatNames(tools) };
  const absent = await findAbsentTools(machine, tools);
  const packages = Object.values(absent);
  if (packages.length === 0) return found;
  if (!canInstallDebianPackages(machine)) {
    const next = `install this system's equivalents of Debian's ${packages.join(', ')}`;
    return { kind: 'missing', name, reason: `not on this machine: ${formatNames(absent)}.`, next };
  }
  const install = async (): Promise<Found> => {
    await installDebianPackages(machine, packages);
    const stillAbsent = formatNames(await findAbsentTools(machine, tools));
    if (stillAbsent !== '') throw new Error(`still absent after the installation: ${stillAbsent}`);
    return found;
  };
  return { kind: 'installable', name, what: `Debian's ${packages.join(', ')}`, install };
}

async function findAbsentTools(machine: Machine, tools: Tools): Promise<Tools> {
  const isPresent = await Promise.all(
    Object.keys(tools).map(async (tool) =>
      isAbsolute(tool)
        ? existsSync(join(machine.systemRoot, tool))
        : (await findOnPath(machine, tool)) !== undefined,
    ),
  );
  return Object.fromEntries(Object.entries(tools).filter((_, index) => !isPresent[index]));
}

function formatNames(tools: Tools): string {
  return Object.keys(tools)
    .map((tool) => basename(tool))
    .join(', ');
}
