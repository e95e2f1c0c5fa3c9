import { cloudInitCommand, initScript, splitUserDataScript, userDataScript } from './init-script.js';
import { units } from './units.js';

/** One file of the guest: absolute path, content, permission bits. */
export interface GuestFile {
  readonly path: string;
  readonly content: string;
  readonly mode: number;
}

/** Returns the files that the local cloud adds to the plain base image. */
export function guestFiles(): GuestFile[] {
  return [
    { path: '/usr/lib/local-cloud/init', content: initScript, mode: 0o755 },
    { path: '/usr/lib/local-cloud/split-user-data', content: splitUserDataScript, mode: 0o755 },
    { path: '/usr/lib/local-cloud/user-data', content: userDataScript, mode: 0o755 },
    { path: '/usr/bin/cloud-init', content: cloudInitCommand, mode: 0o755 },
    { path: '/var/lib/local-cloud/.keep', content: '', mode: 0o644 },
    ...Object.entries(units).map(([path, content]) => ({ path, content, mode: 0o644 })),
  ];
}

/** Returns the scripts and systemd units that replace cloud-init's boot stages. They are identical in every base image. */
export function bootStageFiles(): GuestFile[] {
  return guestFiles().filter(({ path }) => path.startsWith('/usr/lib/local-cloud/') || path in units);
}

/** The marker file by which a guest signals that its next exit is a reboot. */
export const rebootMark = '/var/lib/local-cloud/reboot';

/** The parts of the final setup script that differ between base images. */
interface Finish {
  /** Shell commands that run at the start of the base image's setup script. */
  readonly before: string;
  /** Services and timers to mask, in addition to those masked in every base image. */
  readonly masked: string;
  readonly adminGroups: string;
}

/**
 * Returns the script that turns a Debian root file system into a base image. It enables the boot units, disables console login and removes
 * machine-specific state.
 */
export function finishWith({ before, masked, adminGroups }: Finish): string {
  return String.raw`set -eu
${before}systemctl enable local-cloud-init.service local-cloud-user-data.service local-cloud-reboot.service ssh.service
systemctl mask console-getty.service getty@.service ${masked} e2scrub_all.timer e2scrub_reap.service
id -u admin >/dev/null 2>&1 || useradd --create-home --shell /bin/bash --groups ${adminGroups} admin
rm -f /etc/ssh/ssh_host_* /var/lib/systemd/random-seed /var/lib/dbus/machine-id
: >/etc/machine-id
: >/etc/hostname
rm -f /etc/apt/apt.conf.d/90local-cloud-host
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log /var/log/bootstrap.log
`;
}

/** The final setup script of the plain base image, which runs only the services that tests need. */
export const finishScript: string = finishWith({
  before: '',
  masked: String.raw`systemd-networkd.service systemd-resolved.service \
  systemd-networkd-wait-online.service apt-daily.timer apt-daily-upgrade.timer`,
  adminGroups: 'adm,sudo',
});
