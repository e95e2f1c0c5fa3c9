import { deviceScriptFile } from './device-script.js';

/** The name of the script in an instance's boot directory that replaces systemd's fstab generator. */
export const fstabGeneratorFile = 'systemd-fstab-generator';

/** The name of the systemd unit, in an instance's boot directory, that delays a mount until its device exists. */
export const deviceUnitFile = 'local-cloud-device@.service';

/**
 * A wrapper for systemd's fstab generator, which skips devices when /sys is read-only, as in a container. The wrapper gives it a private
 * /sys. Containers have no device units, so each mount instead waits for a service with the same timeout. The root entry is omitted, and
 * automounts are mounted at boot because there is no autofs. See `parse_fstab` in
 * https://github.com/systemd/systemd/blob/v252/src/fstab-generator/fstab-generator.c
 */
export const fstabGenerator = `#!/bin/sh
own=/lib/systemd/system-generators/systemd-fstab-generator
[ -e /etc/fstab ] || exec "$own" "$@"
unshare --mount /bin/sh -c '
  mount -t tmpfs -o mode=755 tmpfs /sys || exit 1
  sed -E -e "/^[^#[:space:]]+[[:space:]]+\\/[[:space:]]/d" \\
    -e "/x-systemd\\.automount/{s/x-systemd\\.automount/nofail/;s/([[:space:],])noauto([[:space:],])/\\1auto\\2/}" \\
    /etc/fstab >/sys/fstab
  mount --bind /sys/fstab /etc/fstab && exec "$@"
' sh "$own" "$@" || exit

for unit in "$1"/*.mount; do
  what=$(sed -n 's/^What=//p' "$unit" 2>/dev/null)
  case $what in /dev/*) ;; *) continue ;; esac
  device=$(systemd-escape --path "$what")
  mkdir -p "$unit.d"
  printf '[Unit]\\n%s=local-cloud-device@%s.service\\n' Requires "$device" >"$unit.d/device.conf"
  printf 'After=local-cloud-device@%s.service\\n' "$device" >>"$unit.d/device.conf"
  limit=$(sed -n 's/^Job.*TimeoutSec=//p' "$1/$device.device.d/50-device-timeout.conf" 2>/dev/null)
  [ -n "$limit" ] || continue
  mkdir -p "$1/local-cloud-device@$device.service.d"
  printf '[Service]\\nTimeoutStartSec=%s\\n' "$limit" >"$1/local-cloud-device@$device.service.d/timeout.conf"
done
`;

/** Waits for a device as long as systemd does, 90 seconds unless /etc/fstab says otherwise. */
export function deviceUnit(directory: string): string {
  return `[Unit]
Description=Device %f
DefaultDependencies=no
Conflicts=shutdown.target
Before=shutdown.target

[Service]
Type=oneshot
TimeoutStartSec=90
ExecStart=/bin/sh ${directory}/${deviceScriptFile} wait %f
`;
}

/**
 * Returns shell code that installs the generator and device unit under /run, for this boot only. It also makes fsck depend on that unit,
 * since there are no real device units.
 */
export function fstabScript(directory: string): string {
  return `if [ -x ${directory}/${fstabGeneratorFile} ]; then
  mkdir -p /run/systemd/system-generators /run/systemd/system
  ln -sfn ${directory}/${fstabGeneratorFile} /run/systemd/system-generators/${fstabGeneratorFile}
  cp ${directory}/${deviceUnitFile} /run/systemd/system/
  sed 's/^BindsTo=%i.device/Requires=local-cloud-device@%i.service/;s/^After=%i.device/After=local-cloud-device@%i.service/' \\
    /lib/systemd/system/systemd-fsck@.service >/run/systemd/system/systemd-fsck@.service
fi
`;
}
