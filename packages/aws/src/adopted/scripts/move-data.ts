import { preamble } from './preamble.js';
import { resolvePath } from './resolve-path.js';

/** The transient systemd unit that copies the data, so that the copy survives a lost SSH connection. */
const job = 'moult-move-data';

/**
 * A marker file that lets the instance survey distinguish Moult's line in `/etc/fstab` from the owner's changes. It contains the checksum
 * of `/etc/fstab` including that line, and its modification time is that of the owner's last change.
 */
export const fstabNote = '/var/lib/moult/fstab.cksum';

/**
 * A script that moves a service's data from the root volume to its own volume, mounted at the same path and across reboots. The service is
 * stopped meanwhile, and restarted even on failure. It formats only a disk without a file system, and reuses one from an interrupted copy.
 * Run it repeatedly until it answers `done`.
 */
export const moveDataScript: string = `${preamble}
[ "$(data_on)" != "$volume" ] || answer done
case $(property ActiveState ${job}.service) in
  '') answer refused "systemctl reports no state for ${job}.service: $(property ActiveState ${job}.service 2>&1)" ;;
  activating | active | deactivating) answer again "its data is being copied" ;;
  failed)
    words=$(journalctl -q -u ${job}.service -n 8 -o cat --no-pager 2>/dev/null)
    systemctl reset-failed ${job}.service
    answer refused "its data was not moved, and $unit runs as before: $words"
    ;;
esac
refuse_leave
for path in "$data" "$data.before-move"; do
  [ -e "$path" ] || [ -L "$path" ] || continue
  words=$(enter_directory "$path" 2>&1) || answer refused "its data cannot be moved: $words"
done
device=$link$(printf '%s' "$volume" | tr -d -)
[ -b "$device" ] || answer again "$volume has not appeared on the machine yet"
cat >/run/${job} <<'JOB'
set -eu
${resolvePath}
unit=$1 data=$2 device=$3
copy=/run/${job}-copy
root=/run/${job}-root
trap 'cd /; umount "$copy" "$root" 2>/dev/null || :; systemctl start "$unit.service"' EXIT
systemctl stop "$unit.service"
# An init script may return while its server still writes. Wait for 90 s, as systemd does for a server that it supervises.
waited=0
while systemctl show -p RemainAfterExit "$unit.service" | grep -q yes && grep -qsF "/$unit.service" /proc/[0-9]*/cgroup; do
  [ $((waited += 1)) -le 90 ] || { echo "a process of $unit still runs after its stop"; exit 1; }
  sleep 1
done
type=$(blkid -p -s TYPE -o value "$device" || :)
label=$(blkid -p -s LABEL -o value "$device" || :)
if [ -z "$type" ]; then
  mkfs.ext4 -q -L moult-copy "$device"
elif [ "$label" != moult-copy ]; then
  echo "there is something on $device"
  exit 1
fi
mkdir -p "$copy" "$root"
mount "$device" "$copy"
# This also removes lost+found, because some servers refuse to start with a foreign directory among their data.
find "$copy" -mindepth 1 -maxdepth 1 -exec rm -rf {} +
enter_directory "$data"
cp -a . "$copy/"
chown --reference=. "$copy"
chmod --reference=. "$copy"
cd /
umount "$copy"
e2label "$device" moult-data
uuid=$(blkid -p -s UUID -o value "$device")
# From here on the copy on the root volume is stale, so the service must not start without the new mount.
mkdir -p "/etc/systemd/system/$unit.service.d"
printf '[Unit]\\nRequiresMountsFor=%s\\n' "$data" >"/etc/systemd/system/$unit.service.d/data-volume.conf"
owner_changed=$(stat -c %z /etc/fstab 2>/dev/null || echo @0)
printf 'UUID=%s %s ext4 defaults,nofail 0 2\\n' "$uuid" "$data" >>/etc/fstab
systemctl daemon-reload
mount "$device" "$data"
mount --bind / "$root"
mkdir -p "$root$data.before-move"
enter_directory "$root$data.before-move"
find "$root$data" -mindepth 1 -maxdepth 1 -exec mv -t . {} +
cd /
mkdir -p "$(dirname ${fstabNote})"
cksum </etc/fstab >${fstabNote}
touch -d "$owner_changed" ${fstabNote}
JOB
# systemd 219 has no --no-block, so use a simple service, for which systemd-run returns at once.
words=$(systemd-run --unit=${job} /bin/sh /run/${job} "$unit" "$data" "$device" 2>&1) || answer refused "the copy could not be started: $words"
answer again 'its data is being copied'
`.trimStart();
