/** The first-boot unit. It runs before sshd, which must not start without host keys. */
const initUnit = `[Unit]
Description=First boot of this instance (identity, keys)
Wants=network.target
After=network.target local-fs.target
Before=ssh.service multi-user.target

[Service]
Type=oneshot
RemainAfterExit=yes
TimeoutStartSec=120
ExecStart=/usr/lib/local-cloud/init

[Install]
WantedBy=multi-user.target
`;

/**
 * The user data unit. Like cloud-init's final stage it runs after `multi-user.target`, so a unit that never becomes ready delays user data
 * and host keys.
 */
const userDataUnit = `[Unit]
Description=User data of this instance, then its host keys on the console
After=local-cloud-init.service ssh.service multi-user.target
Requires=local-cloud-init.service

[Service]
Type=oneshot
RemainAfterExit=yes
KillMode=process
TimeoutStartSec=infinity
ExecStart=/usr/lib/local-cloud/user-data

[Install]
WantedBy=multi-user.target
`;

/** Writes the reboot marker, because a container's exit alone does not distinguish a reboot from a shutdown. */
const rebootUnit = `[Unit]
Description=Tell the host that this is a reboot
DefaultDependencies=no
Before=shutdown.target

[Service]
Type=oneshot
ExecStart=/bin/sh -c ': >/var/lib/local-cloud/reboot'

[Install]
WantedBy=reboot.target
`;

/** A drop-in that delays sshd until the instance's host keys have been generated. */
const sshDropIn = `[Unit]
After=local-cloud-init.service
`;

export const units: Readonly<Record<string, string>> = {
  '/etc/systemd/system/local-cloud-init.service': initUnit,
  '/etc/systemd/system/local-cloud-user-data.service': userDataUnit,
  '/etc/systemd/system/local-cloud-reboot.service': rebootUnit,
  '/etc/systemd/system/ssh.service.d/local-cloud.conf': sshDropIn,
};
