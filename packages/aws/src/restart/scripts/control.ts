import { startUnit } from '../../adopted/scripts/start.js';
import { preamble } from './preamble.js';

/**
 * Safety rule: a member does not start on a directory whose volume is missing, or that is empty, as instance store is after a stop of its
 * instance. It would vote under its old name without its data.
 */
const requireData = `require_data() {
  [ -n "$data" ] || return 0
  [ "$(mounted_at)" = "$data_mount" ] || answer again "the file system of $data is not mounted at $data_mount"
  first_file=$(find -H "$data" ! -type d -print -quit 2>&1) || answer refused "the data of $unit cannot be read: $first_file"
  [ -n "$first_file" ] || answer refused "$data is empty, so $unit would start without its data"
}
`;

/** A script that has systemd restart the member, unless it has left the start that the further argument names. It does not wait. */
export const restartScript: string = `${preamble}${requireData}await_script
refuse_leave
require_data
read_start
[ "$start" = "$5" ] && [ "$state" != deactivating ] || answer done
failure=$(systemctl restart --no-block "$unit.service" 2>&1) || answer refused "$failure"
answer done
`.trimStart();

/** A script that stops the member, and then its companions. It answers `again` while one is still stopping. */
export const stopScript: string = `${preamble}is_stopped || refuse_leave
stop_unit 10
each_companion stop_unit 2
answer done
`.trimStart();

/** A script that starts the companions, and then the member. */
export const startScript: string = `${preamble}${requireData}${startUnit}await_script
each_unit require_data
each_unit start_unit
answer done
`.trimStart();

/** A script that reboots the instance, unless it has left the boot that the further argument names. */
export const rebootScript: string =
  `${preamble}[ "$boot" = "$5" ] && [ "$(systemctl is-system-running)" != stopping ] || answer done
await_script
is_stopped || refuse_leave
failure=$(systemctl --no-block reboot 2>&1) || answer again "$failure"
answer done
`.trimStart();

/** A script that writes all cached data to the volumes, so that their snapshots have it. */
export const flushScript: string =
  `${preamble}timeout 12 sync || answer again 'the volumes are not flushed yet'
answer done
`.trimStart();
