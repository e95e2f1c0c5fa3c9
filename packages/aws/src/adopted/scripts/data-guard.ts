import { savedFilesName } from './node-files.js';

/** The systemd drop-in that keeps the service from starting without its data volume, or before its files are restored. */
const dropIn = '/etc/systemd/system/$unit.service.d/moult-data-volume.conf';

/**
 * Shell functions that keep a member from starting without its data. Include them after `preamble`; they take the mount point.
 *
 * `started_empty MOUNT_POINT [SINCE]` succeeds if the service has written to its data directory on the root volume since this boot, or
 * since the epoch second SINCE if that is earlier. It checks files, because they outlast the process, a mount over them and a reboot. The
 * image's files are ignored as older, and those written by user data as belonging to another user.
 *
 * `data_written SINCE` succeeds if any file in the data directory was modified in the same period, or if the search fails. `chown` does not
 * change modification times.
 */
export const dataGuard: string = `root_since() {
  read -r uptime _ </proc/uptime
  booted=$(systemctl show -p UserspaceTimestampMonotonic | sed 's/^[A-Za-z]*=//')
  since=$(($(date +%s) - \${uptime%.*} + \${booted:-0} / 1000000 - 2))
  [ "\${1:-$since}" -ge "$since" ] || since=$1
}
data_written() {
  root_since "$1"
  found=$(find "$(readlink -m "$data")" -type f ! -name '${savedFilesName}*' -newermt "@$since" -print -quit 2>/dev/null) || return 0
  [ -n "$found" ]
}
started_empty() {
  [ -n "$data" ] || return 1
  root_since "\${2:-}"
  writer=$(property User)
  [ -z "$writer" ] || writer=$(id -u "$writer" 2>/dev/null)
  written="-type f -newermt @$since \${writer:+-uid $writer} -print -quit"
  real=$(readlink -m "$data")
  # Bind-mount the parent directory to see the files under the mount point. The private namespace removes that mount on exit.
  case $real/ in
    "$1"/*)
      found=$(unshare -m sh -c 'mount -n --make-rprivate / && mount -n --bind "$1" /tmp && { find "/tmp/$2" $3 || :; }' \\
        sh "$(dirname "$1")" "$(basename "$1")\${real#"$1"}" "$written" 2>/dev/null) && { [ -n "$found" ]; return; }
      ;;
  esac
  [ "$(data_on)" = root ] && [ -n "$(find "$real" $written 2>/dev/null)" ]
}
mounts_at_boot() {
  awk -v at="$1" '$1 !~ /^#/ && ($2 == at || $2 == at "/") { found = 1 } END { exit !found }' /etc/fstab 2>/dev/null && return 0
  # A unit below /run does not survive a reboot.
  case $(property FragmentPath "$(systemd-escape -p --suffix=mount "$1")") in '' | /run/*) return 1 ;; esac
}
files_condition() { [ -z "$carried" ] || printf 'ConditionPathExists=!%s/${savedFilesName}\\n' "$1"; }
depends_on_mount() {
  [ -s "${dropIn}" ] && mounts_at_boot "$1" && { [ -z "$carried" ] || grep -qxF "$(files_condition "$1")" "${dropIn}"; }
}
depend_on_mount() { # mount point, UUID, type, options
  ! depends_on_mount "$1" || return 0
  # The leading newline is needed if /etc/fstab does not end with one.
  mounts_at_boot "$1" || printf '\\nUUID=%s %s %s %s 0 2\\n' "$2" "$1" "$3" "$4" >>/etc/fstab
  mkdir -p "$(dirname "${dropIn}")"
  printf '[Unit]\\nRequiresMountsFor=%s\\nConditionPathIsMountPoint=%s\\n' "$1" "$1" >"${dropIn}"
  files_condition "$1" >>"${dropIn}"
  depends_on_mount "$1" || answer refused "cannot write /etc/fstab or ${dropIn}"
  systemctl daemon-reload
}
`.trimStart();
