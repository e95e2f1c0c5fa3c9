#!/bin/sh
# Usage: pack-stock-disk.sh OUTPUT ARCHIVE NODE IMAGE
# Writes disk.raw, vmlinuz and initrd.img to OUTPUT: the root file system ARCHIVE with the program NODE and this host's Docker image IMAGE.
# At boot, the system runs main.js from its second disk and powers off. The program's standard output goes to the second serial port.
set -eu
mkdir "$1/root"
cd "$1/root"
tar --numeric-owner --xattrs --xattrs-include='*' -xf "$2"
cp "$3" usr/local/bin/node
cp /usr/lib/x86_64-linux-gnu/libatomic.so.1 usr/lib/x86_64-linux-gnu/
echo localhost >etc/hostname
echo '127.0.0.1 localhost' >etc/hosts
echo '/dev/vdb /opt ext4 ro' >etc/fstab
cat >etc/systemd/system/trial.service <<'END'
[Unit]
After=docker.service
SuccessAction=poweroff-force
FailureAction=poweroff-force

[Service]
ExecStart=/usr/local/bin/node /opt/main.js
StandardOutput=file:/dev/ttyS1
StandardError=journal+console
END
ln -s ../trial.service etc/systemd/system/multi-user.target.wants/

# Loading the image takes ten minutes under emulation, so the guest's own Docker loads it here, in namespaces that end with this command.
# shellcheck disable=SC2016 # The inner shell expands the variables.
docker save "$4" | env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin unshare --mount --net --pid --kill-child sh -ec '
  mount --bind "$PWD" "$PWD"
  cd "$PWD"
  mount -t proc proc proc
  mount -t tmpfs tmpfs run
  mount -t sysfs -o ro sysfs sys
  mount --rbind /sys/fs/cgroup sys/fs/cgroup
  pivot_root . mnt
  umount -l /mnt
  dockerd --storage-driver overlay2 --bridge none --iptables=false --log-level error &
  # The engine starts within seconds, unless the host is overloaded.
  timeout 300 sh -c "until docker version >/dev/null 2>&1; do sleep 1; done"
  docker load
  kill $!
  wait'

cp boot/vmlinuz-* ../vmlinuz
cp boot/initrd.img-* ../initrd.img
cd ..
mkfs.ext4 -q -d root disk.raw 4G
rm -rf root
