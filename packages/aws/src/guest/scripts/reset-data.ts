import { preamble } from './preamble.js';

/**
 * Empties directories of the data volume and creates files there. The arguments after the service are `clear PATH`, `create PATH` and
 * `write PATH BASE64`. It refuses while the service runs.
 */
export const resetDataScript: string = `${preamble}
service=$1
shift
mountpoint -q "$data" || answer again "nothing is mounted at $data"
is_stopped "$service" || answer refused "$service is running, so its data is not discarded"
umask 077
while [ $# -gt 0 ]; do
  path=$data/$2
  top=\${2%%/*}
  case $1 in
    clear) [ ! -d "$path" ] || timeout 10 find "$path" -mindepth 1 -delete || answer again "$path is not empty yet" ;;
    *)
      content=
      [ "$1" = create ] || content=$3
      { mkdir -p "\${path%/*}" && printf '%s' "$content" | base64 -d >"$path"; } || answer again "$path cannot be written"
      [ ! -d "$data/$top" ] || chown -R "$top:$top" "$data/$top" || answer refused "there is no user $top"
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
mountpoint -q "$data" || answer again "nothing is mounted at $data"
words=
for name in "$@"; do
  if read_fails base64 -w 0 "$data/$name"; then answer again "$data/$name is unreadable"; fi
  [ ! -f "$data/$name" ] || words="$words,write,$name,$said"
done
answer done "\${words#,}"
`.trimStart();
