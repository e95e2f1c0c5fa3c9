import { preamble, readTag } from './preamble.js';

/**
 * A script that mounts the data volume through the image's own unit. It first waits until the instance metadata shows the right tags:
 * `moult:volume` must name this volume, and `moult:initialise` must name it if and only if it may be formatted.
 *
 * It then changes the data's owner to the service's user, whose id may differ between images. The script does that itself, because older
 * images, to which a rollback may return, do not.
 */
export const mountScript: string = `${preamble}
${readTag}
volume=$1
node=$2
format=$3
service=$4
device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_$(printf '%s' "$volume" | tr -d -)
belongs() { grep -qxF "node=$node" "$data/identity" 2>/dev/null; }
mounted() {
  user=$(systemctl show -p User --value "$service.service")
  group=$(id -gn "$user" 2>/dev/null) || answer done
  [ -d "$data/$service" ] || answer done
  # Change the owner only if needed. A service that started too early and failed is restarted by systemd.
  others=$(find "$data/$service" \\( ! -user "$user" -o ! -group "$group" \\) -print -quit)
  [ -z "$others" ] || chown -R "$user:$group" "$data/$service" || answer again "the data of $service could not be given to $user"
  answer done
}
# Read the unit's state before the identity, because a volume that is still being mounted may not have its identity file yet.
mounting=$(state_of moult-data)
if mountpoint -q "$data"; then
  if belongs; then mounted; fi
  # A mount keeps returning I/O errors after its volume is attached again, so it is replaced.
  if read_fails cat "$data/identity"; then
    is_stopped "$service" || answer refused "$data is unreadable while $service runs: $said"
    timeout 5 systemctl stop moult-data.service 2>/dev/null || :
    ! mountpoint -q "$data" || timeout 5 umount "$data" 2>/dev/null || :
    answer again "$data is unreadable, and has to be mounted again: $said"
  fi
  whose=$(sed -n 's/^node=//p' "$data/identity" 2>/dev/null | head -n 1)
  [ "$mounting" = activating ] || answer refused "what is mounted at $data belongs to \${whose:-an unknown owner}"
fi
read_tag moult:volume
[ "$tag" = "$volume" ] || answer refused "the machine is for the volume '$tag', not for $volume"
read_tag moult:initialise
if [ "$format" = if-blank ]; then
  [ "$tag" = "$volume" ] || answer again 'the tag that allows formatting has not reached the machine yet'
else
  [ -z "$tag" ] || answer again 'the tag that allows formatting has not left the machine yet'
fi
[ -b "$device" ] || answer again "$volume has not appeared on the machine yet"
# The image starts this unit itself when the volume appears, and may have read stale tags. Wait for that attempt to finish.
tries=0
while [ "$(state_of moult-data)" = activating ] && [ $tries -lt 100 ]; do
  tries=$((tries + 1))
  sleep 0.1
done
[ "$(state_of moult-data)" != activating ] || answer again "$volume is still being checked"
systemctl reset-failed moult-data.service 2>/dev/null || :
systemctl start --no-block moult-data.service
refuse_if_failed() { [ "$(state_of moult-data)" != failed ] || answer refused "$volume was not mounted: $(journalctl --sync >/dev/null 2>&1; read_current_start moult-data | tail -n 3 | cut -c 1-500)"; }
until mountpoint -q "$data"; do
  tries=$((tries + 1))
  refuse_if_failed
  [ $tries -lt 120 ] || answer again "$volume is still being checked"
  sleep 0.1
done
# A volume is mounted briefly before its identity file is written or rejected.
until belongs; do
  tries=$((tries + 1))
  refuse_if_failed
  [ $tries -lt 140 ] || answer again "$volume does not say yet that it is $node's"
  sleep 0.1
done
mounted
`.trimStart();
