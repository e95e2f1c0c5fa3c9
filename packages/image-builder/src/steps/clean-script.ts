import { sha256 } from '../definition/contents.js';
import { scriptCommand } from './script-command.js';
import { workDir } from './work-dir.js';

/**
 * Removes machine-specific state and build leftovers, so that instances of the image share none of it. See "Recommendations for creating
 * shared Linux AMIs" (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/building-shared-amis.html). It must run last, because no new
 * login is possible afterwards.
 */
export const cleanScript = `set -u
export DEBIAN_FRONTEND=noninteractive
apt-get -q clean
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/debconf/*-old /var/lib/dpkg/*-old
command -v cloud-init >/dev/null && cloud-init clean --logs >/dev/null 2>&1
rm -rf /var/lib/cloud/data /var/lib/cloud/instance /var/lib/cloud/instances /var/lib/cloud/sem
rm -f /etc/sudoers.d/90-cloud-init-users
# Stop logging to disk: stop the syslog daemon, which Debian 11 has, and keep the journal in memory.
# The socket is stopped first, or the next message would restart the daemon.
systemctl stop syslog.socket rsyslog.service syslog-ng.service unattended-upgrades.service >/dev/null 2>&1
journalctl --relinquish-var >/dev/null 2>&1
rm -f /etc/ssh/ssh_host_*
find /root /home -xdev \\( -name authorized_keys -o -name known_hosts -o -name .bash_history -o -name .sh_history \\
  -o -name .ash_history -o -name .lesshst -o -name .viminfo -o -name .wget-hsts -o -name .sudo_as_admin_successful \\) \\
  -type f -delete
# The service writes a new seed when it stops, so stop it before the seed is deleted.
systemctl stop systemd-random-seed.service >/dev/null 2>&1
rm -f /var/lib/systemd/random-seed /var/lib/systemd/credential.secret /boot/efi/loader/random-seed
rm -f /var/lib/dbus/machine-id
: >/etc/machine-id
rm -rf /var/tmp/* /var/lib/dhcp/*.leases /var/lib/dhcpcd/* /var/lib/systemd/coredump/* /var/backups/*
find /tmp -xdev -mindepth 1 -delete 2>/dev/null
# Delete the logs last, because the steps above may have added to them.
rm -rf /var/log/journal/* /var/log/apt /var/log/installer
find /var/log -xdev -type f -exec sh -c ': >"$1"; case $1 in *.gz|*.[0-9]) rm -f "$1";; esac' _ {} \\;
sync
`;

/**
 * Checks for remaining machine, user or build state, and exits with 1 and one line per finding. It runs right after cleaning, because a
 * boot recreates some of that state. Tests override `root`.
 */
export const residueScript = (root = ''): string => `set -u
root='${root}'
found=0
finding() { found=1; printf 'residue: %s\\n' "$*"; }
for file in "$root"/etc/ssh/ssh_host_*; do [ -e "$file" ] && finding "host key $file"; done
[ -s "$root/etc/machine-id" ] && finding 'machine id in /etc/machine-id'
[ -e "$root/var/lib/systemd/random-seed" ] && finding 'random seed'
[ -e "$root/var/lib/cloud/data" ] && finding 'cloud-init state in /var/lib/cloud'
[ -n "$(ls -A "$root/var/lib/apt/lists" 2>/dev/null)" ] && finding 'package lists in /var/lib/apt/lists'
report() { while IFS= read -r file; do finding "$1 $file"; done; }
list=$(mktemp "$root/run/residue.XXXXXX")
collect() { what=$1; shift; find "$@" 2>/dev/null >"$list"; report "$what" <"$list"; }
collect 'package' "$root/var/cache/apt/archives" -xdev -name '*.deb' -type f
collect 'authorized keys in' "$root/root" "$root/home" "$root/etc" -xdev -name 'authorized_keys*' -type f
collect 'shell history' "$root/root" "$root/home" -xdev -name '.*_history' -type f
collect 'DHCP client state' "$root/var/lib/dhcpcd" -type f
collect 'node id in' "$root/" -xdev -name node-id -type f
collect 'log' "$root/var/log" -xdev -type f -size +0 -not -name lastlog -not -name wtmp
collect 'instance state of cloud-init' "$root/var/lib/cloud/instances" -mindepth 1 -maxdepth 1
find "$root/etc" "$root/root" "$root/home" "$root/usr/local" "$root/usr/lib/moult" "$root/opt" "$root/srv" "$root/var" -xdev -type f -size -64k \\
  -exec grep -lE -e '-----BEGIN ([A-Z0-9]+ )?PRIVATE KEY-----' {} + 2>/dev/null >"$list"
report 'private key' <"$list"
# Report only swap files that exist here. In a container, /proc/swaps lists the host's.
sed -n '2,$s/ .*//p' "$root/proc/swaps" 2>/dev/null >"$list"
while IFS= read -r file; do [ -e "$root$file" ] && finding "swap space $file"; done <"$list"
grep -qsE '^[^#]+[[:space:]]swap[[:space:]]' "$root/etc/fstab" && finding 'swap space in /etc/fstab'
rm -f "$list"
exit "$found"
`;

/**
 * Overwrites the blocks of deleted files with zeros and trims them, so that they are not in the snapshot. Blocks that read as zeros are
 * skipped, but on an encrypted EBS volume unwritten blocks may be random, and then all free space is written. A container's root needs no
 * wiping.
 */
export const wipeScript = `set -u
source=$(findmnt -no SOURCE / || :)
case $source in
/dev/*) ;;
*) exit 0 ;;
esac
device=$(readlink -f "/sys/dev/block/$(findmnt -no MAJ:MIN / | tr -d ' ')")
disk="/dev/\${device##*/}"
# Allocate the free space without writing it, so that no other process uses it. Then read it from the device, bypassing
# the page cache.
fallocate -l 1T /zeros.free 2>/dev/null
sync
blockdev --flushbufs "$disk"
filefrag -b1024 -v /zeros.free 2>/dev/null |
  sed -n 's/^ *[0-9]*: *\\([0-9]*\\)[.][.] *[0-9]*: *\\([0-9]*\\)[.][.] *[0-9]*: *\\([0-9]*\\):.*/\\1 \\2 \\3/p' |
  while read -r at on left; do
    while [ "$left" -gt 0 ]; do
      size=$((left < 1024 ? left : 1024))
      cmp -s -n "$((size * 1024))" -i "$((on * 1024)):0" "$disk" /dev/zero ||
        dd if=/dev/zero of=/zeros.free bs=1024 seek="$at" count="$size" conv=notrunc status=none
      at=$((at + size)) on=$((on + size)) left=$((left - size))
    done
  done
sync
# ext4 reserves up to 2 % of the disk, which may also contain deleted data. Release it, so that it is overwritten too.
kept="/sys/fs/ext4/\${device##*/}/reserved_clusters"
[ ! -e "$kept" ] || echo 0 >"$kept"
# Fill the remaining space with ever smaller writes. They are synchronous, because ext4 may drop a buffered write that
# later turns out not to fit.
for size in 4M 64k 4k 512; do
  dd if=/dev/zero of="/zeros.$size" bs="$size" oflag=dsync status=none 2>/dev/null
done
# ext4 writes a file's extent blocks through its journal. Freezing the file system flushes them to their place on disk.
fsfreeze --freeze / && fsfreeze --unfreeze /
rm -f /zeros.*
fstrim / 2>/dev/null
sync
`;

/** Exit codes that identify which part of the combined cleaning script failed. */
export const codes = { residue: 3, wipe: 4 } as const;

/**
 * Cleans, checks for residue and wipes deleted files. It is one script, because cleaning removes the sudo permission that a second one
 * would need.
 */
export const wholeCleanScript: string = [
  `( ${cleanScript} )`,
  `( ${residueScript()} ) || exit ${codes.residue}`,
  `rm -rf ${workDir}`,
  `( ${wipeScript} ) || exit ${codes.wipe}`,
].join('\n');

/**
 * A hash of the builder's cleaning script and script runner. It is part of every image's digest, so changing either causes a rebuild. The
 * upload code is not included, because paths, modes and owners come from the definition.
 */
export const builderRecipe: string = sha256(
  [wholeCleanScript, scriptCommand(Buffer.from('#!/bin/bash -e'), 'script')].join('\n'),
);
