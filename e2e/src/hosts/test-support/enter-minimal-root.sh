#!/bin/sh
# Usage: enter-minimal-root.sh ROOT COMMAND...
# Runs a command in a root file system. Call it in a mount namespace of its own, so that no mount outlives the command.
set -eu
root=$1
shift
mount --bind "$root" "$root"
# The host lends its Docker Engine, because a second one would share its firewall. The engine must see the clouds' files at the same path.
for folder in /dev /proc /sys /var/lib/local-cloud; do
  mkdir -p "$folder" "$root$folder"
  mount --rbind "$folder" "$root$folder"
done
touch "$root/run/docker.sock"
mount --bind /var/run/docker.sock "$root/run/docker.sock"
exec chroot "$root" "$@"
