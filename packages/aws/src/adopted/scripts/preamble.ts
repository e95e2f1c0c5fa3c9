import { dropFrames, quoteFailure } from '../../guest/scripts/preamble.js';
import { savedFilesName } from './node-files.js';
import { resolvePath } from './resolve-path.js';

/**
 * Shell functions shared by all scripts for adopted instances: JSON output, and queries about the unit and its data. They need only a POSIX
 * shell, systemd and util-linux.
 */
export const preamble: string = `set -u
unit=$1
data=$2
volume=$3
# Defaults for the variables that withNodeVariables and AdoptedGuests set.
: "\${companions:=}" "\${carried:=}" "\${root_volume:=}" "\${process_user:=-}" "\${recorded_digest:=}"
text() { printf '%s' "$1" | tr -s '\\n\\t' '  ' | tr -d '\\000-\\037' | head -c 1500 | sed 's/[\\\\"]/\\\\&/g'; }
lines() { # as a JSON array; each line as a string
  awk 'BEGIN { printf "[" } { gsub(/[\\\\"]/, "\\\\\\\\&"); gsub(/[[:cntrl:]]/, ""); printf "%s\\"%s\\"", (NR > 1 ? "," : ""), substr($0, 1, 1000) } END { printf "]" }'
}
answer() { # kind, because
  if [ $# -gt 1 ]; then printf '{"kind":"%s","because":"%s"}\\n' "$1" "$(text "$2")"; else printf '{"kind":"%s"}\\n' "$1"; fi
  exit 0
}
# Prints a property of the service, or of another unit given by its full name. systemd 219 has no --value.
property() { systemctl show -p "$1" "\${2:-$unit.service}" | sed "s/^$1=//"; }
state_of() { property ActiveState; }
# Ends the script if systemd reports no state, so do not call it in a subshell.
is_stopped() {
  case $(state_of) in
    inactive | failed) return 0 ;;
    '') echo "systemctl reports no state for $unit.service" >&2; exit 1 ;;
  esac
  return 1
}
# Prints the ids of the unit's processes, oldest first.
unit_processes() {
  grep -lF "/$unit.service" /proc/[0-9]*/cgroup 2>/dev/null | sed 's/cgroup$/stat/' | xargs -r cat 2>/dev/null |
    awk '{ pid = $1; sub(/.*[)] /, ""); print $20, pid }' | sort -k 1,1n -k 2,2n | cut -d ' ' -f 2
}
# The unit of an init script has no main process, and stays active after its server has died.
is_dead() { [ "$(property MainPID)" = 0 ] && [ "$(state_of)" = active ] && [ -z "$(unit_processes)" ]; }
# Prints the server's user. If the unit starts as root and drops its privileges, that is the user recorded at adoption.
user_of() {
  declared=$(property User)
  case $process_user:$declared in -:*) ;; *: | *:root | *:0) declared=$process_user ;; esac
  printf '%s' "$declared"
}
stop_unit() { # seconds to wait
  timeout "$1" systemctl stop "$unit.service" 2>/dev/null || :
  is_stopped || answer again "$unit has not finished shutting down"
}
# Runs a command with each companion's unit, user and data directory in place of the member's. A companion's directory may be empty.
each_companion() {
  member=$unit member_data=$data member_user=$process_user
  while read -r unit process_user data; do
    [ -z "$unit" ] || "$@"
  done <<COMPANIONS
$companions
COMPANIONS
  unit=$member data=$member_data process_user=$member_user
}
each_unit() { each_companion "$@"; "$@"; }
# Refuses a unit whose stop command leaves the cluster, because the member might not rejoin. withLeaveCommand sets both variables.
refuse_leave() {
  [ -n "\${leave_command:-}" ] || return 0
  case $(property ExecStop) in
    $leave_glob) answer refused "$unit.service runs $leave_command to stop, which takes the server out of its cluster: remove ExecStop from the unit" ;;
  esac
}
# A server that detaches itself logs to a file. Prints the newest one since the unit's start that has its user or its name.
find_log() {
  case $(property Type) in forking | oneshot) ;; *) return ;; esac
  read -r uptime _ </proc/uptime
  started=$(property InactiveExitTimestampMonotonic)
  owner=$(id -u "$(user_of)" 2>/dev/null | grep -vx 0)
  find /var/log /opt/*/logs /usr/local/*/logs -maxdepth 3 -type f -size +0 \\( -name '*.log' -o -name '*.out' -o -name '*.err' \\) ! -name '*gc.log' \\
    \\( -path "*/$unit*" \${owner:+-o -uid $owner} \\) -newermt "@$(($(date +%s) - \${uptime%.*} + \${started:-0} / 1000000 - 2))" \\
    -printf '%T@ %p\\n' 2>/dev/null | sort -n | tail -n 1 | cut -d ' ' -f 2-
}
${dropFrames}${quoteFailure}read_journal() { journalctl -q -u "$unit.service" -n 100 -o cat --no-pager 2>/dev/null | drop_frames; }
# Prints the first error of the unit's current start. A log file does not show where that begins, so its last lines are printed.
last_words() {
  ! is_dead || echo "$unit.service is active, but its process has exited."
  log_file=$(find_log)
  [ -n "$log_file" ] || { read_current_start "$unit" | quote_failure; return; }
  echo "$log_file:"
  tail -n 200 "$log_file" | drop_frames | tail -n 6 | cut -c 1-220
  read_journal | tail -n 4
}
# Prints the data directory, or its nearest existing parent if the volume is not mounted.
there() {
  at=$data
  while [ ! -e "$at" ]; do at=$(dirname "$at"); done
  printf '%s' "$at"
}
mounted_at() { findmnt -nro TARGET -T "$(there)" | tail -n 1; }
is_on_root() { [ "$(findmnt -nro TARGET -T "$1" 2>/dev/null | tail -n 1)" = / ]; }
number_of() { stat -L -c '%t:%T' "$1" 2>/dev/null; }
# volumes_below prints the EBS volume ids that back a device, taken from these links. Only Nitro instances have them.
link=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_
volumes_below() {
  below=$(lsblk -nrspo NAME "$1" 2>/dev/null)
  for device in "$1" $below; do
    number=$(number_of "$device") || continue
    for one in "$link"vol*; do
      [ "$(number_of "$one")" = "$number" ] || continue
      id=\${one#"$link"vol}
      id=\${id%%[-_]*}
      printf 'vol-%s\\n' "$id"
    done
  done | sort -u
}
# https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/ssd-instance-store.html
storage_of() { # device
  lsblk -nrso TYPE,MODEL "$1" 2>/dev/null |
    awk '/Instance.*Storage/ { local = 1 } /^raid/ { raid = 1 } END { print local ? "instance-store" : raid ? "raid" : "plain" }'
}
data_on() {
  [ "$(mounted_at)" != / ] || { printf root; return; }
  source=$(findmnt -nro SOURCE -T "$(there)" | tail -n 1)
  volumes_below "\${source%%\\[*}" | tr '\\n' ' ' | sed 's/ $//'
}
# Files store numeric user ids, and the service's user may have another id in the new image, so give_data runs chown. It skips
# a service that has been active for over 10 s, which evidently can use its data.
is_steady() {
  [ "$(state_of)" = active ] && ! is_dead || return 1
  since=$(property ActiveEnterTimestampMonotonic)
  read -r uptime _ </proc/uptime
  [ $((\${uptime%.*} - \${since:-0} / 1000000)) -gt 10 ]
}
is_given() {
  user=$(user_of)
  [ -n "$data" ] && [ -n "$user" ] && id "$user" >/dev/null 2>&1 || return 0
  [ -z "$(find "$data" ! -user "$user" ! -name lost+found ! -name '${savedFilesName}*' -print -quit)" ]
}
# The server may keep more data beside its directory, such as a transaction log. Those files have the directory's previous owner. A file
# that has changed since the boot is skipped, because that id may now be another user's. Runs in the parent directory.
give_neighbours() { # new owner
  [ -d "$data" ] && ! is_on_root "$(dirname "$data")" || return 0
  previous=$(stat -c %u "./$(basename "$data")") || return 1
  [ "$previous" != 0 ] && [ "$previous" != "$(id -u "$user")" ] || return 0
  read -r uptime _ </proc/uptime
  find . -xdev -samefile "./$(basename "$data")" -prune -o \\
    -uid "$previous" ! -newerct "@$(($(date +%s) - \${uptime%.*}))" -execdir chown -h "$1" {} +
}
${resolvePath}give_data() {
  if is_steady || is_given; then return; fi
  is_stopped || refuse_leave
  timeout 8 systemctl stop "$unit.service" 2>/dev/null || :
  is_stopped || answer again "$unit is still $(state_of), on data that is not its own"
  group=$(property Group)
  # chown -R follows no link in the last component of its path or below it, so only the parent directories need the check.
  failure=$({
    enter_directory "$(dirname "$data")" || exit 2
    owner=$user:\${group:-$(id -gn "$user")}
    give_neighbours "$owner" && chown -R "$owner" "./$(basename "$data")"
  } 2>&1)
  case $? in
    0) ;;
    2) answer refused "the data of $unit cannot be given to $user: $failure" ;;
    *) answer again "the data of $unit could not be given to $user" ;;
  esac
}
`.trimStart();
