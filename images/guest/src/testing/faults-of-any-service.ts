import type { Fault } from './planted-fault.js';

/** Faults to inject into the image of any service whose systemd unit and binary have the service's name. */
export function faultsOfAnyService(service: string): readonly Fault[] {
  const program = `/usr/local/bin/${service}`;
  return [
    ...instanceFaults,
    {
      name: 'no-binary',
      script: `rm ${program}`,
      found: 'binary',
      because: `there is no ${program}`,
    },
    {
      name: 'architecture',
      script: `printf '\\267\\000' | dd of=${program} bs=1 seek=18 conv=notrunc status=none`,
      found: 'binary',
      because: 'is made for ELF machine 183, this is x86_64 (62)',
    },
    {
      name: 'started-early',
      script: `wants=/etc/systemd/system/multi-user.target.wants; mkdir -p $wants; ln -s ../${service}.service $wants/`,
      found: 'volume-first',
      because: `${service}.service is started at boot, volume or not`,
    },
  ];
}

const instanceFaults: readonly Fault[] = [
  {
    name: 'host-key',
    script: 'cp /etc/ssh/ssh_host_ed25519_key /etc/ssh/backup',
    found: 'residue',
    because: 'private key /etc/ssh/backup',
  },
  {
    name: 'same-host-key',
    // The scan for leftover keys misses this host key, because it is compressed. A fake ssh-keygen unpacks it at first boot.
    script: `cd /etc/ssh; gzip -c ssh_host_ed25519_key >/opt/key.gz; cp ssh_host_ed25519_key.pub /opt/key.pub
mv /usr/bin/ssh-keygen /usr/bin/ssh-keygen.real
cat >/usr/bin/ssh-keygen <<'PLANTED'
#!/bin/sh
case "$*" in
*'-t ed25519'*) cd /etc/ssh; umask 077; zcat /opt/key.gz >ssh_host_ed25519_key; cp /opt/key.pub ssh_host_ed25519_key.pub ;;
*) exec /usr/bin/ssh-keygen.real "$@" ;;
esac
PLANTED
chmod 755 /usr/bin/ssh-keygen`,
    found: 'host-keys',
    because: 'the image has the ssh-ed25519 host key of the machine it was built on',
  },
  {
    name: 'unit-missing',
    script: 'rm /etc/systemd/system/moult-data.service',
    found: 'units',
    because: 'moult-data.service cannot be started: it is not-found',
  },
  {
    name: 'unit-off',
    script: 'systemctl disable moult-await.service',
    found: 'units',
    because: 'moult-await.service is disabled, though it says what is to start it',
  },
  {
    name: 'clock',
    script: 'systemctl disable chrony.service',
    found: 'boot',
    because: 'the clock is right: chrony.service is not enabled',
  },
  {
    name: 'upgrades-itself',
    script: 'systemctl unmask apt-daily-upgrade.timer',
    found: 'boot',
    because: 'apt-daily-upgrade.timer is not masked',
  },
];
