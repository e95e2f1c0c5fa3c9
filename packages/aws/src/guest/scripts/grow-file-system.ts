import { preamble } from './preamble.js';

/**
 * Defines the shell function `measure`, which finds the device of the mounted data volume, and the sizes of that device and its file system
 * in bytes.
 */
const measure = `measure() {
  device=$(findmnt -no SOURCE --mountpoint "$data") || return 1
  device_bytes=$(blockdev --getsize64 "$device") || return 1
  superblock=$(dumpe2fs -h "$device" 2>/dev/null)
  blocks=$(printf '%s\\n' "$superblock" | sed -n 's/^Block count: *//p')
  block_bytes=$(printf '%s\\n' "$superblock" | sed -n 's/^Block size: *//p')
  [ -n "$blocks" ] && [ -n "$block_bytes" ] && file_system_bytes=$((blocks * block_bytes))
}
`;

/** Prints the sizes of the data volume and its file system, or `null` if it is not mounted. Changes nothing. */
export const fileSystemSizeScript: string = `${preamble}
${measure}
measure || { echo null; exit 0; }
free=$(df --output=avail --block-size=1 "$data" | tail -n 1)
printf '{"deviceBytes":%s,"fileSystemBytes":%s,"freeBytes":%s}\\n' "$device_bytes" "$file_system_bytes" "$free"
`.trimStart();

/**
 * Grows the file system to the size of its volume, once that has at least the given number of bytes. Then restarts the units that use the
 * volume and have failed. Idempotent, and needs no free space.
 *
 * `online` leaves the service running. `offline` stops it and unmounts the volume; it is for containers, which lack the capability
 * (CAP_SYS_RESOURCE) to grow a mounted file system.
 */
export const growFileSystemScript: string = `${preamble}
${measure}
wanted_bytes=$1
mode=$2
# A dropped connection must not leave the service stopped.
trap '' HUP PIPE
measure || answer refused "nothing is mounted at $data"
[ "$device_bytes" -ge "$wanted_bytes" ] || answer again 'the new size of the volume has not reached the instance yet'
units=$(systemctl show -p BoundBy --value moult-data.service)
grow() { output=$(resize2fs "$device" 2>&1 </dev/null); }
grow_offline() {
  started=
  for unit in $units; do [ "$(state_of "\${unit%.service}")" = inactive ] || started="$started $unit"; done
  [ -z "$started" ] || systemctl stop $started
  systemctl stop moult-data.service
  # Exit code 1 means that errors were repaired.
  output=$(e2fsck -f -p "$device" 2>&1 </dev/null) || [ $? -eq 1 ] && grow
  grown=$?
  systemctl reset-failed moult-data.service $started 2>/dev/null
  systemctl start moult-data.service $started
  return $grown
}
if [ "$mode" = offline ]; then grow_offline; else grow; fi ||
  answer refused "$(printf '%s' "$output" | tail -n 3 | tr '\\n' ' ' | head -c 500)"
for unit in $units; do
  [ "$(state_of "\${unit%.service}")" = failed ] || continue
  systemctl reset-failed "$unit"
  systemctl start --no-block "$unit"
done
answer done
`.trimStart();
