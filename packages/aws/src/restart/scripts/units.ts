import { findServers } from '../../adopted/scripts/find-servers.js';
import { preamble, scriptFolder } from './preamble.js';

/**
 * A read-only script that prints the state of the member's and the companions' units. With the further arguments of a server's pattern
 * (process name and open file), it also reports their processes and the last script.
 */
export const unitsScript: string = `${preamble}${findServers}
running= stopped= starts=
add_unit() {
  read_start
  starts="$starts $start"
  if [ -n "$start" ]; then running=yes; else stopped=yes; fi
}
each_unit add_unit
case $running/$stopped in yes/yes) units=mixed ;; yes/) units=running ;; *) units=stopped ;; esac
case $(systemctl is-system-running) in initializing | starting) booting=true ;; *) booting=false ;; esac
printf '{"boot":"%s","isBooting":%s,"start":"%s","units":"%s"' "$boot" $booting "$start" $units
[ $# -ge 6 ] || { echo '}'; exit 0; }

# A supervisor, such as Patroni, can restart the server within its unit.
for server in $(unit_processes | head -n 20) ''; do
  case $(cat "/proc/\${server:-none}/comm" 2>/dev/null) in *"$5"*) break ;; esac
done
printf ',"processes":"%s"' "$(printf '%s %s' "$starts" "$server" | cksum | cut -d ' ' -f 1)"

if token=$(cat ${scriptFolder}/token 2>/dev/null); then
  # The unit is read first, because it ends only after it has stored the exit code.
  if is_script_running; then
    printf ',"script":{"token":"%s","kind":"running"}' "$token"
  elif { read -r code <${scriptFolder}/code; } 2>/dev/null; then
    printf ',"script":{"token":"%s","kind":"exited","code":%d,"log":"%s"}' "$token" "$code" \\
      "$([ "$code" = 0 ] || tail -n 8 ${scriptFolder}/output | head -c 20000 | base64 | tr -d '\\n')"
  else
    printf ',"script":{"token":"%s","kind":"vanished"}' "$token"
  fi
fi

if [ -z "$start" ]; then
  stray=$(find_servers server "$5" "$6" | while read -r _ pid owner _ folder; do
    [ "$folder" != "$data" ] || case $owner in - | "$unit") echo "process $pid" ;; *) echo "$owner.service" ;; esac
  done | head -n 1)
  [ -z "$stray" ] || printf ',"strayServer":"%s"' "$(text "$stray")"
fi
echo '}'
`.trimStart();
