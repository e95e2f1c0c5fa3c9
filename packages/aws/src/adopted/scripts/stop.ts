import { dataGuard } from './data-guard.js';
import { nodeFiles } from './node-files.js';
import { preamble } from './preamble.js';

const unmountData = `at=$(mounted_at)
[ "$at" != / ] || answer done
sync -f "$at" 2>/dev/null || sync
timeout 4 umount "$at" 2>/dev/null || :
[ "$(mounted_at)" != / ] || answer done
users=
for pid in $(find /proc/[0-9]*/cwd /proc/[0-9]*/root /proc/[0-9]*/fd -maxdepth 1 \\( -lname "$at" -o -lname "$at/*" \\) 2>/dev/null | cut -d / -f 3 | sort -nu); do
  users="$users $pid($(cat "/proc/$pid/comm" 2>/dev/null))"
done
[ -n "$users" ] || answer again "$at is not unmounted yet, although no process has a file open there"
answer again "$at is still mounted, used by:$users"
`;

/** A script that unmounts the data volume of a stopped member. */
export const unmountScript: string = `${preamble}
${unmountData}`.trimStart();

/**
 * A script that stops the member and then the node's other services, saves the node's files on the data volume, and unmounts it. After 14 s
 * it answers `again`. A busy volume stays mounted, and the answer names the process that uses it. It first makes every unit depend on the
 * mount (arguments: mount point, UUID, type, options), because a rollback boots this root volume again.
 *
 * If it has saved files, it answers `done` with the archive's SHA-256 digest and leaves the volume mounted. The caller records the digest,
 * and then runs {@link unmountScript}.
 */
export const stopScript: string = `${preamble}
${dataGuard}${nodeFiles}began=$(date +%s) saved_digest=
# On a node with companions or carried files, return after 7 s, so that the remaining steps get a new call and its full timeout.
require_time() { [ -z "$companions$carried" ] || [ $(($(date +%s) - began)) -lt 7 ] || answer again "$unit has stopped, and its data is still mounted"; }
is_stopped || { refuse_leave; require_files_fit; }
on=$(data_on)
[ "$on" != "$volume" ] || each_unit depend_on_mount "$4" "$5" "$6" "$7"
stop_unit 10
require_time
each_companion stop_unit 3
require_time
[ "$on" != "$volume" ] || save_files "$4"
[ -z "$saved_digest" ] || answer done "$saved_digest"
${unmountData}`.trimStart();
