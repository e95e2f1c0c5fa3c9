#!/bin/sh
# Usage: stock-debian.sh OUTPUT SUITE
# Writes OUTPUT/root.tar: Debian with its own kernel, systemd, udev and AppArmor, and Docker as `npm run bootstrap` installs it.
# mmdebstrap leaves out recommended packages, as bootstrap does.
set -eu
system='linux-image-cloud-amd64 initramfs-tools zstd systemd-sysv dbus udev apparmor e2fsprogs'
docker='docker.io iptables iproute2'
[ "$2" = bookworm ] || docker="$docker docker-cli"
mmdebstrap --variant=minbase --include="$system $docker" --dpkgopt=force-unsafe-io "$2" "$1/root.tar"
