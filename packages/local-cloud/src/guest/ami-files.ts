import { finishWith, guestFiles, type GuestFile } from './guest-files.js';

/**
 * The extra packages of Debian's AMIs, whose services and users an image build encounters on EC2. It is the union for Debian 11 and 12,
 * without kernel, boot loader and AWS CLI. Source: https://salsa.debian.org/cloud-team/debian-cloud-images, `config_space/11` and `12`,
 * `package_config/{SYSTEM_BOOT,CLOUD,EC2}`.
 */
export const amiPackages: readonly string[] = [
  'rsyslog',
  'logrotate',
  'unattended-upgrades',
  'chrony',
  'cloud-init',
  'cloud-guest-utils',
  'libpam-systemd',
  'apt-utils',
  'iptables',
  'less',
  'nano',
  'vim-tiny',
  'whiptail',
];

/** Where the local cloud's `cloud-init` command is placed until dpkg-divert has moved the real package's command out of the way. */
const cloudInitCommandPath = '/usr/lib/local-cloud/cloud-init';

/** A drop-in that clears a unit's condition, which would otherwise skip in a container a service that runs on EC2. */
const clearCondition = (condition: string): string => `[Unit]\n${condition}=\n`;

/**
 * A script that gives systemd-networkd the instance's address, as DHCP does on EC2, so that networkd manages the interface and removes
 * unknown addresses when reconfigured. It writes the configuration under the file name that netplan would use.
 */
const networkScript = String.raw`#!/bin/sh
set -eu
address=$(ip -4 -o address show dev eth0 scope global | awk '!/secondary/ { print $4; exit }')
gateway=$(ip -4 route show default dev eth0 | awk '{ print $3; exit }')
mkdir -p /run/systemd/network
{
  printf '[Match]\nName=eth0\n\n[Network]\nLinkLocalAddressing=no\nIPv6AcceptRA=no\nAddress=%s\n' "$address"
  [ -z "$gateway" ] || printf 'Gateway=%s\n' "$gateway"
} >/run/systemd/network/10-netplan-eth0.network
`;

const networkUnit = `[Unit]
Description=Tell systemd-networkd of this machine's address
DefaultDependencies=no
Before=systemd-networkd.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/lib/local-cloud/network

[Install]
WantedBy=systemd-networkd.service
`;

/** Returns the files that the local cloud adds to an AMI-like base image. */
export function amiFiles(): GuestFile[] {
  const dropIn = (unit: string) => `/etc/systemd/system/${unit}.service.d/local-cloud.conf`;
  return [
    ...guestFiles().map((file) =>
      file.path === '/usr/bin/cloud-init' ? { ...file, path: cloudInitCommandPath } : file,
    ),
    { path: '/etc/cloud/cloud-init.disabled', content: '', mode: 0o644 },
    { path: '/usr/lib/local-cloud/network', content: networkScript, mode: 0o755 },
    { path: '/etc/systemd/system/local-cloud-network.service', content: networkUnit, mode: 0o644 },
    {
      path: dropIn('systemd-random-seed'),
      content: clearCondition('ConditionVirtualization'),
      mode: 0o644,
    },
    { path: dropIn('chrony'), content: clearCondition('ConditionCapability'), mode: 0o644 },
  ];
}

/**
 * The final setup script of an AMI-like base image. chronyd runs without time servers and never sets the host's clock. systemd-resolved is
 * not used, because it would replace the host's resolver, but its user is created.
 */
export const amiFinishScript: string = finishWith({
  masked: 'systemd-resolved.service systemd-networkd-wait-online.service',
  adminGroups: 'adm,audio,cdrom,dialout,dip,floppy,plugdev,sudo,video',
  before: String.raw`dpkg-divert --quiet --local --rename --divert /usr/bin/cloud-init.distrib --add /usr/bin/cloud-init
install -m 755 ${cloudInitCommandPath} /usr/bin/cloud-init
sed -i -E 's/^(pool|server|peer|sourcedir) /#&/' /etc/chrony/chrony.conf
sed -i 's/^DAEMON_OPTS="\(.*\)"/DAEMON_OPTS="\1 -x"/' /etc/default/chrony
id -u systemd-resolve >/dev/null 2>&1 || echo 'u systemd-resolve - "systemd Resolver"' | systemd-sysusers -
systemctl enable systemd-networkd.service local-cloud-network.service rsyslog.service chrony.service \
  unattended-upgrades.service apt-daily.timer apt-daily-upgrade.timer
`,
});
