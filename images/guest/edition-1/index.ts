import { type Folders, type ImageDefinitionInput, recipeFolder } from '@moult/image-builder';

type Files = NonNullable<ImageDefinitionInput['files']>;

// The digests of released images include these paths.
const own = '../../guest/edition-1/files';

/** The `folders` of a definition that uses {@link guestFiles}. */
export const guestFolders: Folders = { '../../guest/edition-1': recipeFolder(import.meta.dirname) };

/**
 * What a machine needs to be a node, whatever service it runs: its settings, its secrets, its volume, its address, and the
 * patience to wait for them; and the right time, where an image installs `/usr/lib/moult/chrony.conf` as chrony's own. Add
 * {@link guestFolders} to the definition's `folders`. `base`: name pattern of the Debian below.
 *
 * An image adds `/usr/lib/moult/service.sh`, which sets `service` (its systemd unit, its user and its folder on the
 * volume) and defines `ask_keeps_data`, which sets `keeps_data` to yes or no, `service_secrets`, which fetches the secrets of
 * this node into a new directory, and `service_checks`, called by the boot test with `check` at hand.
 */
export function guestFiles({ base }: { readonly base: string }): Files {
  // Its curl cannot sign calls to AWS.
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

/** Units that an image switches on; the service itself is not among them. */
export const guestUnits: readonly string[] = [
  'chrony.service',
  'moult-address.service',
  'moult-await.service',
];

/**
 * What an image switches off for good: Debian's own upgrades, with which nodes of one image would drift apart, and which restart what a
 * node lives by on all of them within the same hour. A node gets newer packages with a newer image.
 */
export const guestMasked: readonly string[] = [
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
  'unattended-upgrades.service',
];

/** Debian packages that the files above call. */
export const guestPackages: readonly string[] = [
  'ca-certificates',
  'chrony',
  'curl',
  'e2fsprogs',
  'iproute2',
  'jq',
  'openssl',
];

function program(name: string): Files[number] {
  return { from: `${own}/lib/${name}`, to: `/usr/lib/moult/${name}`, mode: 0o755 };
}

function unit(name: string): Files[number] {
  return { from: `${own}/units/${name}`, to: `/etc/systemd/system/${name}` };
}
