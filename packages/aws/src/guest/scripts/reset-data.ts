import { preamble } from './preamble.js';

/**
 * A shell function that runs a command as the owner of a path on the data volume: the user after whom its top directory is named, or else
 * root. Safety rule: root opens nothing inside a service's directory, where any file can be a link.
 */
const asOwner = `as_owner() { # relative path, command...
  case $1 in */*) owner=\${1%%/*} ;; *) owner= ;; esac
  shift
  [ -z "$owner" ] || set -- setsid -w setpriv --reuid="$owner" --regid="$owner" --init-groups --no-new-privs env -i -C / PATH="$PATH" "$@"
  "$@"
}`;

/**
 * Empties directories of the data volume and creates files there. The arguments after the service are `clear PATH`, `create PATH` and
 * `write PATH BASE64`. It refuses while the service runs.
 */
export const resetDataScript: string = `${preamble}
${asOwner}
service=$1
shift
mountpoint -q "$data" || answer again "nothing is mounted at $data"
is_stopped "$service" || answer refused "$service is running, so its data is not discarded"
umask 077
while [ $# -gt 0 ]; do
  path=$data/$2
  top=\${2%%/*}
  case $1 in
    clear) [ ! -d "$path" ] || as_owner "$2" timeout 10 find "$path" -mindepth 1 -delete || answer again "$path is not empty yet" ;;
    *)
      content=
      [ "$1" = create ] || content=$3
      [ "$top" = "$2" ] || { mkdir -p "$data/$top" && chown -R "$top:$top" "$data/$top"; } || answer refused "there is no user $top"
      printf '%s' "$content" | as_owner "$2" sh -c 'mkdir -p "\${1%/*}" && base64 -d >"$1"' sh "$path" || answer again "$path cannot be written"
      [ "$1" = create ] || shift
      ;;
  esac
  shift 2
done
sync -f "$data" || answer again "$data is not flushed yet"
answer done
`.trimStart();

/** A script that prints `write PATH BASE64` for each of the named files that exists on the data volume. */
export const readFilesScript: string = `${preamble}
${asOwner}
mountpoint -q "$data" || answer again "nothing is mounted at $data"
words=
for name in "$@"; do
  if [ -L "$data/$name" ] || { [ -e "$data/$name" ] && [ ! -f "$data/$name" ]; }; then answer refused "$data/$name is not a regular file"; fi
  if read_fails as_owner "$name" base64 -w 0 "$data/$name"; then answer again "$data/$name is unreadable"; fi
  [ ! -f "$data/$name" ] || words="$words,write,$name,$said"
done
answer done "\${words#,}"
`.trimStart();
