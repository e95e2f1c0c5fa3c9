import { dataGuard } from './data-guard.js';
import { preamble } from './preamble.js';

/**
 * Ends the service with SIGTERM, by systemd, and unmounts its data. Waits 14 s at most; what takes longer is asked about again. A disk
 * that something else uses is left mounted, and the users of it are named. Before that, the service is made to depend on the mount
 * (mount point, UUID, type, options), because a rollback boots this root again.
 */
export const stopScript: string = `${preamble}
${dataGuard}is_stopped || refuse_leave
[ "$(data_on)" != "$volume" ] || depend_on_mount "$4" "$5" "$6" "$7"
timeout 10 systemctl stop "$unit.service" 2>/dev/null || :
is_stopped || answer again "$unit is still $(state_of)"
at=$(mounted_at)
[ "$at" != / ] || answer done
sync -f "$at" 2>/dev/null || sync
timeout 4 umount "$at" 2>/dev/null || :
[ "$(mounted_at)" != / ] || answer done
users=
for link in /proc/[0-9]*/cwd /proc/[0-9]*/root /proc/[0-9]*/fd/*; do
  case $(readlink "$link" 2>/dev/null) in
    "$at" | "$at"/*)
      pid=\${link#/proc/}
      pid=\${pid%%/*}
      case " $users " in *" $pid("*) ;; *) users="$users $pid($(cat "/proc/$pid/comm" 2>/dev/null))" ;; esac
      ;;
  esac
done
answer again "$at is still mounted, used by:\${users:- no visible process}"
`.trimStart();
