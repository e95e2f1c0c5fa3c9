import { findServers } from './find-servers.js';
import { fstabNote } from './move-data.js';
import { readNodeFiles } from './node-files.js';
import { preamble } from './preamble.js';

/**
 * A read-only script that finds a server process by one of its database files. It prints the server's unit, data directory, mount
 * and ports, the services that run beside it, the files that they need, and the root volume's changes since the first boot. It prints file
 * names, never contents. `surveyArguments` builds its arguments; `$carried` has the paths of `--carry`.
 */
export const surveyScript: string = `${preamble}${readNodeFiles}${findServers}
wanted=$4
prefixes=$5
named_files=$6
shift 6

# A companion's service has a plus sign in front.
found=$(find_servers "$@")
# Do not list another service's companion as a separate server, unless the user named a service.
servers=$(printf '%s\\n' "$found" | awk -v wanted="$wanted" '
  /^[+]/ { owner[$2] = substr($1, 2); next }
  NF { line[++count] = $0; name[count] = $1; pid[count] = $2; runs[$1] = 1 }
  END { for (i = 1; i <= count; i++) if (wanted != "" || owner[pid[i]] == name[i] || !(owner[pid[i]] in runs)) print line[i] }')
chosen=$(printf '%s\\n' "$servers" | awk -v wanted="$wanted" 'NF && (wanted == "" || $1 == wanted)')
printf '{"arch":"%s","systemd":"%s","servers":' "$(uname -m)" "$(text "$(systemctl --version | awk 'NR == 1 { print $2 }')")"
printf '%s\\n' "$servers" | awk 'NF { print $1 }' | lines
if [ "$(printf '%s\\n' "$chosen" | awk 'NF' | wc -l)" -ne 1 ]; then
  printf ',"server":null}\\n'
  exit 0
fi
read -r service pid unit _ data <<CHOSEN
$chosen
CHOSEN
# Sets pid, unit, kind and folder for each companion, and runs a command. Call it in a subshell.
for_companions() {
  printf '%s\\n' "$found" | awk -v name="+$service" -v own="\${unit:--}" '$1 == name && $3 != own' | while read -r _ pid unit kind folder; do
    unit=\${unit#-}
    "$@"
  done
}
unit=\${unit#-}
# Without an answer from systemd, the checks of the unit below would all pass.
if [ -n "$unit" ] && [ -z "$(state_of)" ]; then
  echo "systemctl reports no state for $unit.service: $(state_of 2>&1)" >&2
  exit 1
fi
at=$(mounted_at)
source=$(findmnt -nro SOURCE -T "$data" | tail -n 1)
source=\${source%%\\[*}
uuid=$(blkid -p -s UUID -o value "$source" 2>/dev/null)
[ -n "$uuid" ] || uuid=$(findmnt -nro UUID -T "$data" | tail -n 1)
fstab=$(awk -v at="$at" '$1 !~ /^#/ && $2 == at { print $4; exit }' /etc/fstab 2>/dev/null)
mount_unit=$(property FragmentPath "$(systemd-escape -p --suffix=mount "$at")")
# Succeeds if a write-ahead log or a linked directory is outside the data volume, and so would not move with it.
has_logs_on_root() { # data directory
  logs=$(open_files "$pid" '*.wal' | head -n 1 | sed 's,/[^/]*$,,')
  case \${logs:-$1}/ in "$1"/*) ;; *) ! is_on_root "$logs" || return 0 ;; esac
  own_mount=$(findmnt -nro TARGET -T "$1" | tail -n 1)
  find "$1" -maxdepth 4 -type l -xtype d -exec readlink -f {} + 2>/dev/null | {
    while read -r linked; do
      case $linked/ in "$1"/*) continue ;; esac
      if is_on_root "$linked" || [ "$(findmnt -nro TARGET -T "$linked" | tail -n 1)" != "$own_mount" ]; then exit 0; fi
    done
    exit 1
  }
}
# Filters the paths on standard input to files that would not stay with the data: outside its directory, and not on its own volume.
apart_from_data() {
  sort -u | while IFS= read -r one; do
    case $one in "\${data%/}"/*) continue ;; esac
    [ -f "$one" ] || continue
    [ "$at" != / ] && [ "$(findmnt -nro TARGET -T "$one" | tail -n 1)" = "$at" ] || printf '%s\\n' "$one"
  done | head -n 5
}
# Prints the open files that match the server's pattern. The first match has decided which directory counts as its data.
matching_files() { # the arguments of find_servers
  while [ $# -ge 3 ]; do
    [ "$1" != "$service" ] || [ "$3" = . ] || open_files "$pid" "*/$3"
    shift 3
  done
}
# Prints the files that the server has open for reading and writing, as databases are. The mode of a descriptor's link shows its access.
updated_files() {
  as_owner "$pid" find "/proc/$pid/fd" -type l -perm -600 ! -name '[012]' -printf '%l\\n' | while IFS= read -r one; do
    case $one in /dev/* | /proc/* | /run/* | */hsperfdata_*/* | */log/* | */logs/* | *.pid) ;; /*) printf '%s\\n' "$one" ;; esac
  done
}
storage=$(storage_of "$source")
# Prints the server's pid and the unit's 20 oldest, of possibly thousands: a supervisor may own the API port and configuration.
processes() { { echo "$pid"; [ -z "$unit" ] || unit_processes | head -n 20; } | sort -u; }
listens=$(
  { for one in $(processes); do open_files "$one" 'socket:*'; done | tr -dc '0-9\\n'; cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null; } |
    awk 'NF == 1 { own[$1] = 1 } NF > 9 && $4 == "0A" && ($10 in own) { print $2 }' | sort -u
)

program_of() { as_owner "$pid" readlink "/proc/$pid/exe" | head -n 1; }
with_prefix() { awk -v prefixes="$prefixes" 'BEGIN { split(prefixes, all, " ") } { for (i in all) if (index($0, all[i]) == 1) { print; next } }'; }
# Older versions of systemd print EnvironmentFiles as EnvironmentFile.
environment_files() {
  printf '%s\\n' $(property EnvironmentFiles | sed 's/^EnvironmentFile=//; s/ (.*//')
  # An init script sources its settings, usually from a path that it builds from its name.
  init_script=$(property SourcePath)
  [ -f "$init_script" ] || return 0
  printf '%s\\n' "/etc/default/$unit" "/etc/sysconfig/$unit"
  grep -E '^([^#]*[[:space:]])?([.]|source) ' "$init_script" | files_in - | grep '^/etc/' | grep -v /init.d/
}
# Prints those of the service's own list of files that exist: the relative ones in a directory, or the absolute ones.
listed_files() { # directory, or nothing
  printf '%s\\n' "$named_files" | while read -r owner listed; do
    [ "$owner" = "$service" ] || continue
    case $listed in /*) [ -z "$1" ] ;; *) [ -n "$1" ] ;; esac || continue
    find -H "\${1:+$1/}$listed" \\( -type f -o -type l \\) 2>/dev/null
  done
}
# Prints the files named in the unit's command lines and environment. It also reads ExecStart, as some servers rewrite their own.
arguments_of() {
  program=$(program_of)
  {
    for one in $(processes); do
      tr '\\0' '\\n' <"/proc/$one/cmdline" | sed 1d
      as_owner "$one" cat "/proc/$one/environ" | tr '\\0' '\\n' | with_prefix
    done
    property ExecStart
    listed_files ''
  } 2>/dev/null | files_in - | while read -r one; do
    case $one in "$program") continue ;; "$data" | "$data"/*) is_configuration "$one" || continue ;; esac
    if [ -f "$one" ]; then
      printf '%s\\n' "$one"
    elif [ -d "$one" ]; then
      find "$one" -maxdepth 1 \\( -name '*.json' -o -name '*.hcl' \\) 2>/dev/null
      listed_files "\${one%/}"
    fi
  done | sort -u
}
named_in() { # file
  files_in -h "$1"
  grep -aoE '[[:alnum:]_./-]+[.](conf|acl|pem|crt|key|p12|pfx|jks)' "$1" 2>/dev/null | grep -v '^/' | sort -u | while read -r two; do
    [ ! -f "\${1%/*}/$two" ] || realpath -ms "\${1%/*}/$two"
  done
}
# Filters the paths on standard input to regular files other than data, logs and pid files, and adds the targets of links.
inputs() {
  sort -u | while read -r one; do
    case $one in "$data"/* | */log/* | *.log | *.pid | *//* | */./* | */../*) continue ;; esac
    [ -f "$one" ] || continue
    printf '%s\\n' "$one"
    [ ! -L "$one" ] || readlink -f "$one"
  done
}
# Prints the files from arguments_of, and the certificates, keys and configuration files that they refer to.
needed_of() {
  {
    arguments_of | while read -r one; do printf '%s\\n' "$one"; ! is_configuration "$one" || named_in "$one"; done
    environment_files | while read -r one; do [ ! -f "$one" ] || named_in "$one"; done
  } | tr -s / | inputs
}
# Prints the files outside the data volume that links in a data directory point to. They are needed even if they have not changed since
# the first boot: such a file may be the member's id, for which a new image has only a placeholder.
linked_files() { # data directory
  find "$1" -maxdepth 4 -type l -xtype f 2>/dev/null | while IFS= read -r one; do
    target=$(cd "\${one%/*}" && realpath -ms -- "$(readlink "$one")")
    printf '%s\\n' "$target"
    [ ! -L "$target" ] || readlink -f "$target"
  done | while IFS= read -r one; do
    case $one in "$1"/* | /var/log/*) continue ;; esac
    [ "$at" != / ] && [ "$(findmnt -nro TARGET -T "\${one%/*}/" | tail -n 1)" = "$at" ] || printf '%s\\n' "$one"
  done
}
own_of() { printf '%s\\n' "$(property FragmentPath)" $(property DropInPaths) "$(program_of)"; environment_files | inputs; }

# Find a file whose timestamp marks the end of user data. Its own marker is written before it runs, so prefer that of a later step.
sem=/var/lib/cloud/instance/sem
for first_boot in $sem/config_ssh_authkey_fingerprints $sem/config_keys_to_console $sem/config_scripts_user /var/lib/cloud/instance/boot-finished /etc/machine-id; do
  [ ! -e "$first_boot" ] || break
done
on_root() { # of the files on standard input; a link counts by its own place
  while read -r one; do
    if [ -L "$one" ]; then is_on_root "\${one%/*}/"; else is_on_root "$one"; fi && printf '%s\\n' "$one"
  done
}
later() { # of the files on standard input, those that are on the root volume and were changed since
  while read -r one; do find "$one" -maxdepth 0 -cnewer "$first_boot" 2>/dev/null; done | on_root
}
is_from_moult() { # file; true if Moult wrote it and the owner has not changed it
  case $1 in
    "$data".before-move/* | /var/lib/moult/*) ;;
    */"$unit".service.d/data-volume.conf | *.service.d/moult-data-volume.conf)
      ! grep -qvE '^(\\[Unit]$|RequiresMountsFor=|ConditionPathIsMountPoint=|ConditionPathExists=!)' "$1"
      ;;
    /etc/fstab) [ "$(cksum </etc/fstab)" = "$(cat ${fstabNote} 2>/dev/null)" ] && [ -z "$(find ${fstabNote} -newer "$first_boot")" ] ;;
    *) return 1 ;;
  esac
}
from_owner() { while read -r one; do is_from_moult "$one" || printf '%s\\n' "$one"; done; }
configuration_of() { arguments_of | while read -r one; do ! is_configuration "$one" || printf '%s\\n' "$one"; done; }
# Prints the directories on the data volume that the configuration names. The open file may be a log that has a directory of its own.
neighbours() {
  configuration_of | while read -r one; do files_in -h "$one"; done | while read -r one; do
    [ "$one" != "$data" ] && [ -d "$one" ] && [ "$(findmnt -nro TARGET -T "$one" | tail -n 1)" = "$at" ] && printf '%s\\n' "$one"
  done
}
needed=$(
  { needed_of; for_companions needed_of; } | later
  [ "$data" = / ] || linked_files "$data"
  [ "$at" = / ] || neighbours | while read -r neighbour; do linked_files "$neighbour"; done
  for_companions eval '[ "$kind" = directory ] || linked_files "$folder"'
  # A companion without a database rewrites its configuration and the member's at every failover, even if none has happened yet.
  if for_companions eval 'echo "$kind"' | grep -qx directory; then { configuration_of; for_companions configuration_of; } | inputs | on_root; fi
)
# Members may know each other only by the names in /etc/hosts. Loopback, link-local and multicast entries are in every image.
hosts_file() { awk '$1 ~ /^[0-9a-fA-F]*[.:]/ && $1 !~ /^(127[.]|169[.]254[.]|0[.]|::|[fF][eEfF])/ { print FILENAME; exit }' /etc/hosts 2>/dev/null; }
own=$({ own_of; for_companions own_of; hosts_file; } | awk NF | sort -u | later | from_owner)
describe_companion() {
  printf '{"unit":"%s","state":"%s","kind":"%s","data":"%s","dataOn":"%s","logsOnRoot":"%s","container":"%s","user":"%s"}\\n' "$(text "$unit")" \\
    "$(systemctl is-enabled "$unit.service" 2>/dev/null | head -n 1)" "$kind" "$(text "$folder")" "$(text "$(data=$folder; data_on)")" \\
    "$([ "$kind" = database ] && yes_no has_logs_on_root "$folder" || echo no)" "$(yes_no in_container)" "$(text "$(changed_user)")"
}
# Prints "verdict path" for each path on standard input.
can_carry() {
  while IFS= read -r carried; do
    [ -n "$carried" ] || continue
    if [ ! -e "$carried" ]; then verdict=missing
    elif is_program "$carried"; then verdict=program
    elif [ -z "$(printf '%s\\n' "$carried" | on_root)" ]; then verdict=elsewhere
    elif ! files_fit; then verdict=large
    else verdict=yes; fi
    printf '%s %s\\n' $verdict "$carried"
  done
}
tops=
for top in /etc /usr/local /opt /srv /root /home /var/lib; do ! is_on_root "$top" || tops="$tops $top"; done
# A needed file in a linked directory must not be reported a second time under its real path.
aliases=$(printf '%s\\n' "$needed" "$own" | while IFS= read -r one; do readlink -f -- "$one" | grep -vxF -- "$one"; done)
changed=$(
  timeout 20 find $tops -xdev \\( -path "$data" -o -path /etc/ssl/certs -o -path /etc/alternatives -o -path '/etc/rc?.d' -o -path /var/lib/apt -o -path /var/lib/dpkg \\
    -o -path /var/lib/cloud -o -path /var/lib/systemd -o -path /var/lib/rpm -o -path /var/lib/dnf -o -path /var/lib/snapd -o -name .cache -o -name '*.log' \\) -prune \\
    -o \\( -type f -o -type l \\) -cnewer "$first_boot" -print 2>/dev/null | grep -avxF -- "$aliases" | from_owner
)
# Report changes under /opt, /srv and /var/lib by directory, because one package there may have any number of files.
folders='{ depth = $2 == "var" ? 4 : ($2 == "opt" || $2 == "srv") ? 3 : 99; if (NF > depth) { one = ""; for (i = 2; i <= depth; i++) one = one "/" $i; print one "/" } else print }'

printf ',"server":{"service":"%s","unit":"%s","state":"%s","data":"%s"' "$service" "$(text "$unit")" "$(systemctl is-enabled "$unit.service" | head -n 1)" "$(text "$data")"
printf ',"stop":"%s","user":"%s"' "$(text "$(property ExecStop)")" "$(text "$(changed_user)")"
printf ',"dataOn":"%s","device":"%s","logsOnRoot":"%s"' "$(text "$(data_on)")" "$(text "$source")" "$(yes_no has_logs_on_root "$data")"
printf ',"storage":"%s","container":"%s","companions":[%s]' "$storage" "$(yes_no in_container)" "$(for_companions describe_companion | paste -sd ,)"
printf ',"mount":{"at":"%s","uuid":"%s","type":"%s","options":"%s","fstab":"%s","unit":"%s"}' "$(text "$at")" "$(text "$uuid")" "$(findmnt -nro FSTYPE -T "$data" | tail -n 1)" \\
  "$(text "$(findmnt -nro VFS-OPTIONS -T "$data" | tail -n 1)")" "$(text "$fstab")" "$(text "$mount_unit")"
printf ',"otherData":'
matching_files "$@" | apart_from_data | lines
printf ',"otherOpen":'
updated_files | apart_from_data | lines
printf ',"listens":'
printf '%s\\n' "$listens" | awk NF | lines
printf ',"configuration":'
configuration_of | lines
printf ',"needed":'
printf '%s\\n' "$needed" | awk NF | sort -u | lines
printf ',"own":'
printf '%s\\n' "$own" | awk NF | lines
printf ',"carriable":'
printf '%s\\n' "$needed" "$own" "$carried" | sort -u | can_carry | lines
printf ',"changed":'
printf '%s\\n' "$changed" | awk -F / "NF > 1 $folders" | sort -u | head -n 250 | lines
printf '}}\\n'
`.trimStart();
