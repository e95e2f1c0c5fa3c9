import type { ImageDefinitionInput } from '@moult/image-builder';
import { type Folders, recipeFolder } from '@moult/image-builder/internal';

type Files = NonNullable<ImageDefinitionInput['files']>;

// Do not change this path, because it is part of the pinned image digests.
const own = '../../guest/node/files';

/** The `folders` of a definition that uses {@link guestFiles}. */
export const guestFolders: Folders = { '../../guest/node': recipeFolder(import.meta.dirname) };

/**
 * The files that every node needs: scripts and units that read its settings and secrets, mount its volume, configure its service address,
 * and wait for them. An image that installs `/usr/lib/moult/chrony.conf` as chrony's configuration also gets time synchronization. Add
 * {@link guestFolders} to the definition's `folders`. `base` is the name pattern of the Debian base image.
 *
 * The image must add `/usr/lib/moult/service.sh`, which sets `service` (the name of the systemd unit, the user and the folder on the
 * volume) and defines:
 * - `ask_keeps_data`, which sets `keeps_data` to yes or no;
 * - `service_secrets`, which fetches the node's secrets into a new directory;
 * - `service_checks`, which the boot test calls and which may use `check`.
 */
export function guestFiles({ base }: { readonly base: string }): Files {
  // Debian 11's curl cannot sign AWS requests.
  const signing = base.startsWith('debian-11') ? ['signing.sh'] : [];
  return [
    ...['address', 'await-ground', 'boot-test', 'data-volume', 'keep-addresses', 'secrets'].map(program),
    ...['ahead.sh', 'metadata.sh', 'metadata.bash', 'sigv4.sh', 'chrony.conf', ...signing].map((name) => ({
      from: `${own}/lib/${name}`,
      to: `/usr/lib/moult/${name}`,
    })),
    ...['moult-address.service', 'moult-await.service', 'moult-data.service'].map(unit),
    {
      from: `${own}/units/chrony-condition.conf`,
      to: '/etc/systemd/system/chrony.service.d/condition.conf',
    },
    {
      from: `${own}/units/networkd-addresses.conf`,
      to: '/etc/systemd/system/systemd-networkd.service.d/addresses.conf',
    },
    { from: `${own}/lib/networkd.conf`, to: '/etc/systemd/networkd.conf.d/moult.conf' },
  ];
}

/**
 * The program `/usr/lib/moult/run-as USER COMMAND...`. An image adds it if its scripts use files or programs that the service's user
 * controls. `status` looks for it on the nodes, to find images from before that rule.
 */
export const runAsProgram: Files[number] = program('run-as');

/** The files that keep a service's user from the node's IAM role. The user and the systemd unit both have the name `service`. */
export function denyRoleFiles(service: string): Files {
  return [
    program('deny-role'),
    unit('moult-deny-role@.service'),
    { from: `${own}/units/deny-role.conf`, to: `/etc/systemd/system/${service}.service.d/deny-role.conf` },
  ];
}

/** The systemd units that every image enables. The service itself is not among them. */
export const guestUnits: readonly string[] = [
  'chrony.service',
  'moult-address.service',
  'moult-await.service',
];

/**
 * The systemd units that every image masks. Debian's unattended upgrades would make nodes of one image drift apart, and could restart
 * services on all nodes within the same hour. Nodes get newer packages with a newer image.
 */
export const guestMasked: readonly string[] = [
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
  'unattended-upgrades.service',
];

/** The Debian packages that the scripts of {@link guestFiles} need. */
export const guestPackages: readonly string[] = [
  'ca-certificates',
  'chrony',
  'curl',
  'e2fsprogs',
  'iproute2',
  'jq',
  'nftables',
  'openssl',
];

function program(name: string): Files[number] {
  return { from: `${own}/lib/${name}`, to: `/usr/lib/moult/${name}`, mode: 0o755 };
}

function unit(name: string): Files[number] {
  return { from: `${own}/units/${name}`, to: `/etc/systemd/system/${name}` };
}
