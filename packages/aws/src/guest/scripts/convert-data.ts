import { preamble } from './preamble.js';

/**
 * A script that runs the image's program to check or convert the member's data. The program runs as its own systemd unit, so it survives
 * the SSH connection and the run. Repeated calls return its last log line, and a success returns its notes for the operator. Each call
 * waits a few seconds at most.
 */
export const convertDataScript: string = `${preamble}
act=$1
version=$2
order=\${3:-$act $version}
program=/usr/lib/moult/convert-data
unit=moult-data-$act
[ -x "$program" ] || answer refused 'the image of this machine has only one version, so it cannot convert data'
# Before the volume is mounted, the empty directory would look like a new node with nothing to convert.
mountpoint -q "$data" || answer again 'the data volume is not mounted yet'
# Discard the result of an earlier, abandoned request.
if [ "$(systemctl show -p Description --value "$unit.service")" != "$order" ]; then
  case $(state_of "$unit") in
  active | failed)
    systemctl stop "$unit.service"
    systemctl reset-failed "$unit.service" 2>/dev/null || :
    ;;
  esac
fi
if [ "$(state_of "$unit")" = inactive ]; then
  systemd-run -q --no-block --unit="$unit" --description="$order" --property=Type=oneshot --property=RemainAfterExit=yes \\
    "$program" "$act" "$version" >/dev/null 2>&1 || answer again "$unit could not be started"
fi
# Prints the program's last log lines, without systemd's own messages about the unit.
says() { journalctl -q "_SYSTEMD_UNIT=$unit.service" -n "$1" -o cat --no-pager 2>/dev/null | tr '\\n' ' ' | head -c 500; }
notes() {
  run=$(systemctl show -p InvocationID --value "$unit.service")
  journalctl -q "_SYSTEMD_INVOCATION_ID=$run" -o cat --no-pager 2>/dev/null | sed -n 's/^convert-data: note: //p' | tr '\\n' ' ' | head -c 1500
}
tries=0
while [ $tries -lt 40 ]; do
  tries=$((tries + 1))
  case $(state_of "$unit") in
  active)
    noted=$(notes)
    systemctl stop "$unit.service"
    answer done "$noted"
    ;;
  failed)
    # A shutdown also marks the unit as failed. That is not a conversion error: the next boot or instance continues it.
    [ "$(systemctl is-system-running)" != stopping ] || answer again 'the machine is shutting down'
    because=$(says 3)
    systemctl reset-failed "$unit.service"
    answer refused "\${because:-$unit failed without a message}"
    ;;
  esac
  sleep 0.1
done
progress=$(says 1 | sed 's/ $//')
answer again "at work\${progress:+: $progress}"
`.trimStart();
