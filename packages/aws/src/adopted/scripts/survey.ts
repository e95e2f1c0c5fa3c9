import { fstabNote } from './move-data.js';
import { preamble } from './preamble.js';

/**
 * Prints what a machine reports about its server, which is recognized by the database that it has open: the process, its unit, its data
 * directory and mount, its ports, the files that it needs, and the changes on the root volume since the first boot. It prints file names,
 * never contents, and changes nothing. `surveyArguments` builds its arguments.
 */
export const surveyScript: string = `${preamble}
wanted=$4
prefixes=$5
shift 5
lines() { # as a JSON array; each line as a string
  awk 'BEGIN { printf "[" } { gsub(/[\\\\"]/, "\\\\\\\\&"); gsub(/[[:cntrl:]]/, ""); printf "%s\\"%s\\"", (NR > 1 ? "," : ""), substr($0, 1, 180) } END { printf "]" }'
}
is_on_root() { [ "$(findmnt -nro TARGET -T "$1" 2>/dev/null | tail -n 1)" = / ]; }

# Root sees into every process, except in some containers: there only its own user does.
as_owner() { # process, command
  ids=$(awk '$1 == "Uid:" { uid = $3 } $1 == "Gid:" { print uid, $3 }' "/proc/$1/status" 2>/dev/null)
  shift
  "$@" 2>/dev/null
  case $ids in '' | '0 '*) ;; *) setpriv --reuid "\${ids% *}" --regid "\${ids#* }" --clear-groups "$@" 2>/dev/null ;; esac
}
open_files() { as_owner "$1" find "/proc/$1/fd" -lname "$2" -printf '%l\\n'; }

# Every server here, as "service pid folder": clients have no database open.
servers=$(
  while [ $# -ge 3 ]; do # service, process, open file
    for comm in $(grep -lF -e "$2" /proc/[0-9]*/comm 2>/dev/null); do
      pid=\${comm#/proc/}
      pid=\${pid%/comm}
      database=$(open_files "$pid" "*/$3" | head -n 1)
      folder=\${database%/$3}
      [ -z "$database" ] || printf '%s %s %s\\n' "$1" "$pid" "\${folder:-/}"
    done
    shift 3
  done
)
chosen=$(printf '%s\\n' "$servers" | awk -v wanted="$wanted" 'NF && (wanted == "" || $1 == wanted)')
printf '{"arch":"%s","systemd":"%s","servers":' "$(uname -m)" "$(text "$(systemctl --version | awk 'NR == 1 { print $2 }')")"
printf '%s\\n' "$servers" | awk 'NF { print $1 }' | lines
if [ "$(printf '%s\\n' "$chosen" | awk 'NF' | wc -l)" -ne 1 ]; then
  printf ',"server":null}\\n'
  exit 0
fi
read -r service pid data <<CHOSEN
$chosen
CHOSEN

# cgroup v2 has one line, v1 one that is named after systemd.
unit=$(sed -nE 's#^(0:|[0-9]+:name=systemd):.*/([^/]+)\\.service(/.*)?$#\\2#p' "/proc/$pid/cgroup" | head -n 1)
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
logs=$(open_files "$pid" '*.wal' | head -n 1)
logs=$(dirname "\${logs:-$data/wal}")
logs_on_root=no
case $logs/ in "$data"/*) ;; *) ! is_on_root "$logs" || logs_on_root=yes ;; esac
listens=$(
  { open_files "$pid" 'socket:*' | tr -dc '0-9\\n'; cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null; } |
    awk 'NF == 1 { own[$1] = 1 } NF > 9 && $4 == "0A" && ($10 in own) { print $2 }' | sort -u
)

# Files that the command line names, then those that these name in turn: configuration, certificates, keys.
program=$(as_owner "$pid" readlink "/proc/$pid/exe" | head -n 1)
files_in() { grep -aoE '/[^][:space:]"'"'"',;=:()[]+' "$@" 2>/dev/null | sort -u; }
with_prefix() { awk -v prefixes="$prefixes" 'BEGIN { split(prefixes, all, " ") } { for (i in all) if (index($0, all[i]) == 1) { print; next } }'; }
said=$(
  { tr '\\0' '\\n' <"/proc/$pid/cmdline" | sed 1d; as_owner "$pid" cat "/proc/$pid/environ" | tr '\\0' '\\n' | with_prefix; } | files_in - |
    while read -r one; do
      case $one in "$data" | "$data"/* | "$program") continue ;; esac
      if [ -f "$one" ]; then printf '%s\\n' "$one"; elif [ -d "$one" ]; then find "$one" -maxdepth 1 \\( -name '*.json' -o -name '*.hcl' \\) 2>/dev/null; fi
    done | sort -u
)
named=$(
  printf '%s\\n' "$said" | while read -r one; do
    [ -f "$one" ] || continue
    printf '%s\\n' "$one"
    case $one in
      *.json | *.hcl | *.yml | *.yaml | *.conf)
        files_in -h "$one" | while read -r two; do case $two in "$data"/*) ;; *) [ ! -f "$two" ] || printf '%s\\n' "$two" ;; esac; done
        ;;
    esac
  done | sort -u
)
# Older versions of systemd print EnvironmentFiles as EnvironmentFile.
unit_files=$(printf '%s\\n' "$(property FragmentPath)" $(property DropInPaths) $(property EnvironmentFiles | sed 's/^EnvironmentFile=//; s/ (.*//') | awk 'NF')

# The marker of user data is written before it runs; that of the step after it tells when it had ended.
sem=/var/lib/cloud/instance/sem
for first_boot in $sem/config_ssh_authkey_fingerprints $sem/config_keys_to_console $sem/config_scripts_user /var/lib/cloud/instance/boot-finished /etc/machine-id; do
  [ ! -e "$first_boot" ] || break
done
later() { # of the files that are named on standard input, those that are on the root volume and were changed since
  while read -r one; do
    [ -z "$(find "$one" -maxdepth 0 -cnewer "$first_boot" 2>/dev/null)" ] || ! is_on_root "$one" || printf '%s\\n' "$one"
  done
}
is_from_moult() { # file; true if Moult wrote it and the owner has not changed it
  case $1 in
    "$data".before-move/* | /var/lib/moult/*) ;;
    */"$unit".service.d/data-volume.conf | */"$unit".service.d/moult-data-volume.conf)
      ! grep -qvE '^(\\[Unit]$|RequiresMountsFor=|ConditionPathIsMountPoint=)' "$1"
      ;;
    /etc/fstab) [ "$(cksum </etc/fstab)" = "$(cat ${fstabNote} 2>/dev/null)" ] && [ -z "$(find ${fstabNote} -newer "$first_boot")" ] ;;
    *) return 1 ;;
  esac
}
from_owner() { while read -r one; do is_from_moult "$one" || printf '%s\\n' "$one"; done; }
tops=
for top in /etc /usr/local /opt /srv /root /home /var/lib; do ! is_on_root "$top" || tops="$tops $top"; done
changed=$(
  timeout 20 find $tops -xdev \\( -path "$data" -o -path /etc/ssl/certs -o -path /etc/alternatives -o -path '/etc/rc?.d' -o -path /var/lib/apt -o -path /var/lib/dpkg \\
    -o -path /var/lib/cloud -o -path /var/lib/systemd -o -path /var/lib/rpm -o -path /var/lib/dnf -o -path /var/lib/snapd -o -name .cache -o -name '*.log' \\) -prune \\
    -o \\( -type f -o -type l \\) -cnewer "$first_boot" -print 2>/dev/null | from_owner
)
# Software of its own has a folder there, with any number of files.
folders='{ depth = $2 == "var" ? 4 : ($2 == "opt" || $2 == "srv") ? 3 : 99; if (NF > depth) { one = ""; for (i = 2; i <= depth; i++) one = one "/" $i; print one "/" } else print }'

printf ',"server":{"service":"%s","unit":"%s","state":"%s","data":"%s"' "$service" "$(text "$unit")" "$(systemctl is-enabled "$unit.service" | head -n 1)" "$(text "$data")"
printf ',"stop":"%s"' "$(text "$(property ExecStop)")"
printf ',"dataOn":"%s","device":"%s","logsOnRoot":"%s"' "$(text "$(data_on)")" "$(text "$source")" "$logs_on_root"
printf ',"mount":{"at":"%s","uuid":"%s","type":"%s","options":"%s","fstab":"%s","unit":"%s"}' "$(text "$at")" "$(text "$uuid")" "$(findmnt -nro FSTYPE -T "$data" | tail -n 1)" \\
  "$(text "$(findmnt -nro VFS-OPTIONS -T "$data" | tail -n 1)")" "$(text "$fstab")" "$(text "$mount_unit")"
printf ',"listens":'
printf '%s\\n' "$listens" | awk NF | lines
printf ',"configuration":'
printf '%s\\n' "$said" | grep -E '\\.(json|hcl|ya?ml|conf)$' | lines
printf ',"needed":'
printf '%s\\n' "$named" | awk NF | later | lines
printf ',"own":'
printf '%s\\n%s\\n' "$unit_files" "$program" | awk NF | sort -u | later | from_owner | lines
printf ',"changed":'
printf '%s\\n' "$changed" | awk -F / "NF > 1 $folders" | sort -u | head -n 250 | lines
printf '}}\\n'
`.trimStart();
