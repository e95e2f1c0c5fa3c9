import { findServers } from '../../adopted/scripts/find-servers.js';
import { preamble } from './preamble.js';

/** The mount points of the data that a reboot would not mount again. */
const listUnmounted = `
list_unit_folders() {
  [ -z "$data" ] || printf '%s\\n' "$data"
  for pid in $(unit_processes | head -n 20); do
    as_owner "$pid" find "/proc/$pid/fd" -type l -perm -200 ! -name '[012]' -printf '%l\\n'
  done | grep '^/' | grep -vE '^/(dev|proc|run|sys|tmp|var/log|var/tmp)/|^/memfd:|^/\\[' | sed 's,/[^/]*$,/,'
}
list_mounts() {
  printf '%s\\n' "$data_mount"
  { each_unit list_unit_folders; timeout 5 find "$data" -maxdepth 4 -type l -xtype d; } 2>/dev/null | sort -u | head -n 200 |
    while IFS= read -r folder; do findmnt -nro TARGET -T "$folder" | tail -n 1; done
}
# systemctl quotes a name that has an escaped character.
list_dependencies() { for one in "$@"; do property "$one"; done | tr '\\n' ' ' | sed 's/"//g; s/\\\\\\\\/\\\\/g'; }
is_enabled() { [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; }
device_at() { findmnt -nro SOURCE -T "$1" | tail -n 1 | sed 's/\\[.*//'; }
names_device() ( # the source in /etc/fstab, the mount point
  source=$(printf '%s' "$1" | tr -d '"')
  mountpoint -q "$2" || exit 0
  case $source in
    UUID=* | LABEL=*)
      # A device that cannot be read proves nothing.
      blkid -p "$(device_at "$2")" >/dev/null 2>&1 || exit 0
      [ "$(blkid -p -s "\${source%%=*}" -o value "$(device_at "$2")")" = "\${source#*=}" ]
      ;;
    /dev/*) [ ! -b "$(device_at "$2")" ] || [ "$(number_of "$source")" = "$(number_of "$(device_at "$2")")" ] ;;
    /[!/]*)
      # The source of a bind mount must return too.
      outer=$(findmnt -nro TARGET -T "$source" | tail -n 1)
      [ -n "$outer" ] && { [ "$outer" = "$2" ] || is_mounted_at_boot "$outer"; }
      ;;
  esac
)
# The kernel numbers NVMe disks and RAID arrays in the order in which they respond.
has_unstable_name() { # mount point
  awk -v at="$1" '$2 == at && $1 ~ /^.dev.(nvme|md)[0-9]/ { found = 1 } END { exit !found }' /etc/fstab 2>/dev/null
}
is_mounted_at_boot() { # mount point
  [ "$1" != / ] || return 0
  case $(findmnt -nro FSTYPE -T "$1" | tail -n 1) in
    tmpfs | ramfs) return 1 ;;
    zfs) ! is_enabled zfs-mount.service || return 0 ;;
  esac
  mount_unit=$(systemd-escape -p --suffix=mount "$1")
  entry=$(awk -v at="$1" '$1 !~ /^#/ && ($2 == at || $2 == at "/") { print $1, "," $4 ","; exit }' /etc/fstab 2>/dev/null)
  if [ -n "$entry" ]; then
    names_device "\${entry% *}" "$1" || return 1
    case $entry in *,x-systemd.automount,*) return 0 ;; *,noauto,*) ;; *) return 0 ;; esac
  else
    # A unit below /run does not survive a reboot.
    case $(property FragmentPath "$mount_unit") in '' | /run/* | /proc/*) return 1 ;; esac
    ! is_enabled "$mount_unit" || return 0
  fi
  case " $(list_dependencies Requires Wants BindsTo) " in *" $mount_unit "*) ;; *) return 1 ;; esac
}
# With nofail, the boot does not wait for a mount, so only a dependency keeps the service from starting before it.
may_mount_late() { # mount point
  awk -v at="$1" '$1 !~ /^#/ && $2 == at && $4 ~ /nofail/ && $4 !~ /automount/ { found = 1 } END { exit !found }' /etc/fstab 2>/dev/null || return 1
  case " $(list_dependencies After) " in *" $(systemd-escape -p --suffix=mount "$1") "*) return 1 ;; esac
}
`;

/** The files whose commands run at every boot. cloud-init keeps the parts of the user data in its instance folder. */
const listBootFiles = `
cloud=/var/lib/cloud
configurations="$cloud/instance/cloud-config.txt /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg"
list_own_units() {
  for link in /etc/systemd/system/*.wants/*.service; do
    file=$(readlink -f "$link")
    case $file in /etc/*) grep -qE '^(ConditionFirstBoot=|ConditionPath[A-Za-z]*=!|ExecCondition=)' "$file" 2>/dev/null || printf '%s\\n' "$file" ;; esac
  done
}
list_scripts() {
  printf '%s\\n' $cloud/scripts/per-boot/* $cloud/instance/boothooks/* /etc/rc.local /etc/rc.d/rc.local
  ! grep -qsE 'scripts[-_]user[^a-z]+always' $configurations || printf '%s\\n' $cloud/instance/scripts/*
}
read_commands() { # file
  case $1 in
    *.service) sed -n 's/^ExecStart[A-Za-z]*=//p' "$1" ;;
    /etc/cron* | /var/spool/cron/*) sed -n 's/^@reboot//p' "$1" ;;
    *) head -c 65536 "$1" ;;
  esac
}
list_boot_files() {
  { list_scripts; list_own_units; grep -rls '^@reboot' /etc/crontab /etc/cron.d /var/spool/cron; } | while IFS= read -r file; do
    [ -f "$file" ] || continue
    printf '%s\\n' "$file"
    read_commands "$file" | grep -v '^[[:space:]]*#' | files_in - | grep -vE '^/(dev|proc|sys|bin|sbin|usr/bin|usr/sbin)/' | while IFS= read -r called; do
      [ ! -f "$called" ] || [ "$(head -c 2 "$called" | tr -d '\\000')" != '#!' ] || printf '%s\\n' "$called"
    done
  done
  grep -ls bootcmd $configurations
}
`;

/**
 * A read-only script that prints what makes a stop or a reboot of a node unsafe. Its further arguments are those of `find_servers`, for
 * every known service.
 */
export const inspectScript: string = `${preamble}${findServers}${listUnmounted}${listBootFiles}
shift 4
read_start
leaves=false
[ -z "$leave_command" ] || case $(property ExecStop) in $leave_glob) leaves=true ;; esac
printf '{"leaves":%s,"servers":' $leaves
find_servers "$@" | awk 'NF { print $1 }' | lines
printf ',"unmounted":'
mounts=$(list_mounts | awk NF | sort -u)
printf '%s\\n' "$mounts" | while IFS= read -r one; do is_mounted_at_boot "$one" || printf '%s\\n' "$one"; done | lines
printf ',"unordered":'
printf '%s\\n' "$mounts" | while IFS= read -r one; do ! may_mount_late "$one" || printf '%s\\n' "$one"; done | lines
printf ',"misnamed":'
printf '%s\\n' "$mounts" | while IFS= read -r one; do ! has_unstable_name "$one" || printf '%s\\n' "$one"; done | lines
printf ',"ephemeral":'
printf '%s\\n' "$mounts" | while IFS= read -r one; do [ "$(storage_of "$(device_at "$one")")" != instance-store ] || printf '%s\\n' "$one"; done | lines
printf ',"bootFiles":['
list_boot_files | sort -u | head -n 100 | while IFS= read -r one; do
  printf '{"path":"%s","text":"%s"}\\n' "$(text "$one")" "$(read_commands "$one" | base64 | tr -d '\\n')"
done | paste -sd ,
echo ']}'
`.trimStart();
