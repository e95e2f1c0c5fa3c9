import { dataGuard } from './data-guard.js';
import { nodeFiles } from './node-files.js';
import { preamble } from './preamble.js';

/**
 * Shell code that mounts the data volume (by mount point, UUID, type and options) unless the image already has, and makes the service
 * depend on that mount. If the service has already started on an empty directory, it is stopped, and nothing is mounted over its files.
 * Nothing is ever formatted.
 */
export const mountData: string = `${dataGuard}${nodeFiles}stop_without_data() {
  timeout 8 systemctl stop "$unit.service" 2>/dev/null || :
  is_stopped || answer again "$unit is still $(state_of), and not on its data"
}
refuse_empty_start() { ! started_empty "$at" || answer again "$unit has started without its data, so $volume is not mounted over it"; }
mount_data() {
at=$1
uuid=$2
type=$3
options=$4
if [ "$(data_on)" = "$volume" ]; then
  each_unit depend_on_mount "$at" "$uuid" "$type" "$options"
  return
fi
is_stopped || refuse_leave
stop_without_data
each_companion stop_without_data
each_unit refuse_empty_start
device=
for one in "$link$(printf '%s' "$volume" | tr -d -)" "/dev/disk/by-uuid/$uuid"; do
  [ -z "$device" ] && [ "$(blkid -p -s UUID -o value "$one" 2>/dev/null)" = "$uuid" ] && device=$one
done
[ -n "$device" ] || device=$(blkid -U "$uuid" 2>/dev/null)
[ -n "$device" ] || answer again "$volume with the file system $uuid has not appeared on the machine yet"
each_unit depend_on_mount "$at" "$uuid" "$type" "$options"
mkdir -p "$at"
said=$(timeout 6 mount -t "$type" -o "$options" "$device" "$at" 2>&1) || mountpoint -q "$at" || answer refused "$volume was not mounted at $at: $said"
[ "$(data_on)" = "$volume" ] || answer refused "$data lies on $(data_on) after $volume was mounted at $at"
}
`.trimStart();

/**
 * A script that mounts the data volume, restores the node's carried-over files, and changes the owner of each unit's data to that unit's
 * user on this instance.
 */
export const mountScript: string = `${preamble}
${mountData}
mount_data "$4" "$5" "$6" "$7"
restore_files "$4"
each_unit give_data
answer done
`.trimStart();
