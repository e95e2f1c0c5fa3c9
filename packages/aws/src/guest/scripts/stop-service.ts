import { preamble } from './preamble.js';

/**
 * A script that stops the service (through systemd, never a `leave`) and unmounts the volume. It waits 14 s at most, and then
 * answers `again`. A busy volume stays mounted, and the answer names the processes that use it. With the second argument `--no-block`, it
 * does not wait.
 */
export const stopServiceScript: string = `${preamble}
service=$1
# Use a blocking stop instead of polling, so that the next step starts without delay.
timeout 10 systemctl stop \${2:-} moult-await.service "$service.service" 2>/dev/null || :
is_stopped "$service" || answer again "$service has not finished shutting down"
mountpoint -q "$data" || answer done
# The snapshot starts right after the answer. Unmounting does not flush a file system that another mount namespace still holds.
# Wait only for a slow flush (124). One that fails has met an I/O error and never succeeds, so the volume is released as after a crash.
timeout 2 sync -f "$data" 2>/dev/null || [ $? != 124 ] || answer again "$data is not flushed yet"
timeout 2 systemctl stop moult-data.service 2>/dev/null || :
# systemd treats a unit whose unmount failed as stopped and does not retry, so unmount directly.
if mountpoint -q "$data" && is_stopped moult-data; then umount "$data" 2>/dev/null || :; fi
mountpoint -q "$data" || answer done
users=
for link in /proc/[0-9]*/cwd /proc/[0-9]*/root /proc/[0-9]*/fd/*; do
  case $(readlink "$link" 2>/dev/null) in
    "$data" | "$data"/*)
      pid=\${link#/proc/}
      pid=\${pid%%/*}
      case " $users " in *" $pid("*) ;; *) users="$users $pid($(cat "/proc/$pid/comm" 2>/dev/null))" ;; esac
      ;;
  esac
done
[ -n "$users" ] || answer again "$data is not unmounted yet, although no process has a file open there"
answer again "$data is still mounted, used by:$users"
`.trimStart();
