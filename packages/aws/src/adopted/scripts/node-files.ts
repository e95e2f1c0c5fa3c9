/**
 * The name of the archive, at the top of the data volume, that takes a node's own files to its next root volume. It exists from the stop of
 * the member until the files are restored.
 */
export const savedFilesName = '.moult-files';

/**
 * Limits on the files that one node carries over to a new root volume. They are low because the script must finish in 14 s, starts a few
 * processes per file, and reads the archive one byte at a time.
 */
export const carryLimits = { files: 200, mebibytes: 2 } as const;

/** The size limit of an archive (bytes), far above `carryLimits`. It keeps a planted file from filling the root volume. */
const archiveBytes = 32 * 2 ** 20;

/**
 * Shell functions that list and read the files to copy to the next root volume (`$carried`). Include them after `preamble`.
 *
 * `pack_files` prints one line per file, link, directory or parent directory: `TYPE:USER:GROUP:MODE:BASE64:PATH`. `tar` is avoided because
 * minimal images lack it, and it would restore a file of an unknown user by numeric id, which may be another user's.
 */
export const readNodeFiles: string = `is_program() { # or a unit
  case $1 in
    */systemd/system/* | */systemd/user/* | */init.d/* | */bin/* | */sbin/* | *.service | *.socket | *.timer | *.mount | *.jar) return 0 ;;
  esac
  [ -f "$1" ] || return 1
  # ELF, or a script with an interpreter line. Keys and configuration files often have the execute bit too.
  case $(od -An -N4 -tx1 "$1") in ' 7f 45 4c 46' | ' 23 21'*) return 0 ;; esac
  return 1
}
is_carried() {
  while IFS= read -r listed; do
    case $1/ in "$listed"/*) return 0 ;; esac
  done <<CARRIED
$carried
CARRIED
  return 1
}
# A link to a file that is not carried over would dangle on the new root volume, so it is stored as a copy of that file.
keeps_link() {
  [ -L "$1" ] || return 1
  [ -e "$1" ] && is_on_root "$1" || return 0
  is_carried "$(cd "\${1%/*}/" && realpath -ms -- "$(readlink "$1")")"
}
list_files() {
  printf '%s\\n' "$carried" | while IFS= read -r path; do
    [ -e "$path" ] || [ -L "$path" ] || continue
    printf '%s\\n' "$path" | awk -F / '{ for (i = 2; i < NF; i++) print "p " (parent = parent "/" $i) }'
    { if keeps_link "$path"; then printf '%s\\n' "$path"; else find -H "$path" -xdev; fi; } | while IFS= read -r one; do
      if ! is_carried "$one" || is_program "$one"; then continue; fi
      if keeps_link "$one" || { [ -L "$one" ] && [ -d "$one" ] && [ "$one" != "$path" ]; }; then type=l
      elif [ -d "$one" ]; then type=d
      elif [ -f "$one" ]; then type=f
      else continue; fi
      printf '%s %s\\n' $type "$one"
    done
  done | awk '!seen[$0]++'
}
files_fit() {
  list_files | sed -n 's/^f //p' | head -n ${String(carryLimits.files + 1)} | tr '\\n' '\\0' | xargs -0r stat -L -c %s |
    awk '{ bytes += $1 } END { exit NR > ${String(carryLimits.files)} || bytes > ${String(carryLimits.mebibytes)} * 1048576 }'
}
check_links() {
  list_files | while IFS= read -r entry; do
    case $entry in l*) continue ;; esac
    enter_parent "\${entry#* }" && require_owner "./$leaf" || exit 1
  done
}
# Reads the file on descriptor 3, so that its owner and its content belong together.
read_opened() {
  [ "$(readlink /proc/self/fd/3)" = "\${PWD%/}/$leaf" ] || { echo "$path was replaced by a link" >&2; return 1; }
  require_owner /proc/self/fd/3 && owner=$(stat -L -c %U:%G:%a /proc/self/fd/3) && content=$(base64 -w 0 <&3)
}
pack_files() {
  list_files | while IFS= read -r entry; do
    type=\${entry%% *} path=\${entry#* } content=
    case $type in
      f) enter_parent "$path" && read_opened 3<"./$leaf" ;;
      l) content=$(readlink -n "$path" | base64 -w 0) && owner=$(stat -c %U:%G:%a "$path") ;;
      *) enter_directory "$path" && owner=$(stat -c %U:%G:%a .) ;;
    esac || exit 1
    printf '%s:%s:%s:%s\\n' "$type" "$owner" "$content" "$path" || exit 1
  done
}
`.trimStart();

/**
 * Shell functions that save a node's files on its data volume and restore them on its next root volume. Include them after `preamble`; they
 * take the mount point. `$root_volume` is the id of the current root volume; the archive's first line names the one that it was written on.
 * `save_files` sets `$saved_digest` if it wrote an archive. `$recorded_digest` is that of the node's last archive, if Moult has recorded one.
 */
export const nodeFiles: string =
  `${readNodeFiles}unpack_files() ( # from standard input; a subshell, for the umask
  umask 077
  drafts=$(mktemp -d) || exit 1
  trap 'rm -rf "$drafts"' EXIT
  while IFS=: read -r type user group mode content path; do
    # Fall back to root for an unknown user or group: its old numeric id may belong to another account here.
    id -u "$user" >/dev/null 2>&1 || user=0
    getent group "$group" >/dev/null || group=0
    case $type in p) [ ! -e "$path" ] || continue ;; d | f | l) ;; *) continue ;; esac
    name=\${path##*/}
    enter_directory "\${path%/*}/" && case $type in
      p | d) { [ -d "./$name" ] || mkdir "./$name"; } && enter_directory "$path" && set_owner . ;;
      f) printf '%s' "$content" | base64 -d >"$drafts/$name" && set_owner "$drafts/$name" && place_file "$drafts/$name" "./$name" ;;
      l) ln -sfT -- "$(printf '%s' "$content" | base64 -d)" "./$name" && chown -h "$user:$group" "./$name" ;;
    esac || exit 1
  done
)
set_owner() { chown "$user:$group" "$1" && chmod "$mode" "$1"; }
# Safety rule: cp creates a new file and changes it only through its descriptor, so a link in its place is never followed.
place_file() { cp -T --remove-destination --preserve=mode,ownership "$1" "$2" && rm "$1"; }
awaits_files() { [ -n "$carried" ] && [ -e "$1/${savedFilesName}" ]; }
saved_here() { [ -n "$root_volume" ] && [ -f "$1/${savedFilesName}" ] && [ "$(head -n 1 "$1/${savedFilesName}")" = "$root_volume" ]; }
create_private_file() { private=$(mktemp) && trap 'rm -f "$private"' EXIT || answer again 'cannot create a temporary file'; }
digest_private_file() { sha256sum <"$private" | cut -d ' ' -f 1; }
# Copies the archive on descriptor 3, so that its owner and its content belong together.
copy_opened_archive() {
  [ "$(readlink /proc/self/fd/3)" = "$(realpath "$1")/${savedFilesName}" ] || return 1
  [ "$(stat -L -c %s /proc/self/fd/3)" -le ${String(archiveBytes)} ] || return 1
  access=$(stat -L -c %u:%a /proc/self/fd/3)
  head -c ${String(archiveBytes)} <&3 >"$private" || answer again "$1/${savedFilesName} could not be copied to $private"
}
# Safety rule: the service's user may own the directory and replace the archive, so root uses only a private copy that it has checked.
# User data may have run chown -R, and then only the digest identifies the archive. The mode excludes other files of root, such as a log.
copy_own_archive() {
  create_private_file
  if [ -f "$1/${savedFilesName}" ] && copy_opened_archive "$1" 3<"$1/${savedFilesName}"; then
    [ "$access" != "$(id -u):600" ] || return 0
    [ -z "$recorded_digest" ] || [ "$(digest_private_file)" != "$recorded_digest" ] || return 0
  fi
  answer refused "$1/${savedFilesName} is not a private file of root, and Moult has no record of its content. Replace it with the one in \
the upgrade's snapshot of the data volume, or check every file that it lists; then run chown root and chmod 600 on it, and resume. \
If this root volume already has the node's files, delete it instead"
}
require_files_fit() {
  [ -n "$carried" ] || return 0
  failure=$(check_links 2>&1) || answer refused "the node's files cannot be carried: $failure"
  files_fit ||
    answer refused "the carried files exceed ${String(carryLimits.files)} files or ${String(carryLimits.mebibytes)} MiB"
}
save_files() {
  [ -n "$carried" ] || return 0
  # The node's files were never restored to this root volume. Keep the archive, because the files here are only the image's.
  if awaits_files "$1" && ! saved_here "$1"; then copy_own_archive "$1"; return; fi
  rm -f "$1/${savedFilesName}".*
  create_private_file
  failure=$({ printf '%s\\n' "$root_volume" && pack_files; } 2>&1 >"$private") && saved_digest=$(digest_private_file) &&
    failure=$({ place_file "$private" "$1/${savedFilesName}.new" && mv -T "$1/${savedFilesName}.new" "$1/${savedFilesName}"; } 2>&1) ||
    answer refused "the node's files could not be saved in $1: $failure"
}
restore_files() {
  awaits_files "$1" || return 0
  # Skip the restore on the root volume that wrote the archive: its files are the same, or the operator has corrected them.
  if ! saved_here "$1"; then
    copy_own_archive "$1"
    is_stopped || refuse_leave
    stop_unit 5
    each_companion stop_unit 3
    failure=$(tail -n +2 "$private" | unpack_files 2>&1) || answer refused "the node's files could not be restored: $failure"
  fi
  # The files must be on the disk before their only other copy on this machine is deleted.
  sync -f / 2>/dev/null || sync
  rm -f "$1/${savedFilesName}"
}
`.trimStart();
