import { mountData } from './mount.js';
import { preamble } from './preamble.js';

/** Functions for both trials. */
const trialPreamble = `${preamble}
is_user_data_pending() { [ -e /run/cloud-init/enabled ] && [ ! -e /run/cloud-init/result.json ]; }
is_enabled() { [ "$(property UnitFileState)" = enabled ]; }
has_happened() { case $(property "$@") in '' | 0) return 1 ;; esac; }
seconds_since() { # a monotonic timestamp of a unit
  read -r uptime _ </proc/uptime
  echo $((\${uptime%.*} - $(property "$@") / 1000000))
}
`;

/**
 * Checks that an image's service runs on a copy of a node's data, which is mounted as an upgrade mounts it. The service can bind the
 * machine's own address and the node's, which is added to the loopback interface. The security group keeps it from the members.
 */
export const trialScript: string = `${trialPreamble}
${mountData}
address=$4
prepared=/run/moult-trial
[ "$(property LoadState)" != not-found ] || is_user_data_pending || answer refused "it has no service $unit"
refuse_leave
# Without a quorum, a member of Type=notify never becomes ready, and cloud-init's final stage waits for it.
holds_up_boot() {
  [ "$(property Type) $(state_of)" = 'notify activating' ] && [ "$(property MainPID)" != 0 ] &&
    [ "$(seconds_since ExecMainStartTimestampMonotonic)" -ge 15 ]
}
if [ ! -e $prepared ]; then
  ! is_user_data_pending || holds_up_boot || answer again 'its user data still runs'
  is_enabled || has_happened InactiveExitTimestampMonotonic || answer again "nothing has started $unit"
  mount_data "$5" "$6" "$7" "$8"
  give_data
  ip address replace "$address" dev lo || answer refused "it cannot add the address $address"
  systemctl reset-failed "$unit.service" 2>/dev/null || :
  systemctl restart --no-block "$unit.service"
  : >$prepared
  answer again "$unit is starting"
fi
case $(state_of) in deactivating) answer again "$unit is restarting" ;; esac
first=$(property MainPID)
sleep 8
[ "$first" != 0 ] && [ "$(property MainPID)" = "$first" ] || answer refused "$unit does not stay up: $(last_words)"
uses_data() { find -L /proc/[0-9]*/fd -maxdepth 1 -type f -printf '%D\\n' 2>/dev/null | grep -qx "$(stat -L -c %d "$data")"; }
uses_data || answer refused "$unit runs, and not with the data in $data"
answer done
`.trimStart();

/**
 * Checks, on a machine without the data volume, whether the service starts anyway. Answers `safe`, `unsafe`, `undecided` or `again`.
 * A service that does not start is safe only if the mount is the visible reason: a missing configuration file would not stop it later.
 */
export const emptyStartScript: string = `${trialPreamble}
at=$4
prechecks() { property ExecStartPre; property ExecCondition; }
has_started() {
  has_happened ExecMainStartTimestampMonotonic || { has_happened InactiveExitTimestampMonotonic && [ -z "$(prechecks)" ]; }
}
# systemctl quotes unit names that have escapes.
names() { for one in "$@"; do property "$one"; done | tr -d '\\\\"' | tr ' ' '\\n'; }
is_guarded() {
  mount=$(systemd-escape --path --suffix=mount "$at" | tr -d '\\\\')
  if names Requires Requisite BindsTo | grep -qxF -- "$mount" && names After | grep -qxF -- "$mount"; then return 0; fi
  case $(prechecks) in *mountpoint*" $at"* | *findmnt*" $at"*) return 0 ;; esac
  systemctl cat "$unit.service" 2>/dev/null | sed -E 's/^[[:space:]]*(Condition|Assert)PathIsMountPoint *= *//; t found; d; :found; s,/?[[:space:]]*$,,' | grep -qxF -- "$at"
}
# User data often waits for the data volume, which never comes here.
is_settled() {
  is_user_data_pending || return 0
  has_happened ActiveEnterTimestampMonotonic multi-user.target && [ "$(seconds_since ActiveEnterTimestampMonotonic multi-user.target)" -ge 30 ]
}
[ "$(mounted_at)" != "$at" ] || answer undecided "another file system is mounted at $at"
! has_started || answer unsafe "$unit started at boot without its data volume"
is_guarded || is_settled || answer again 'its user data still runs'
[ "$(property LoadState)" != not-found ] || answer undecided "it has no service $unit without its data volume and the network"
if is_guarded || is_enabled; then
  # As the next boot would.
  systemctl start --no-block "$unit.service" 2>/dev/null || :
  sleep 3
  ! has_started || answer unsafe "$unit is enabled and starts without its data volume"
  ! is_guarded || answer safe "$unit waits for $at"
  answer undecided "$unit did not start, and does not depend on the mount at $at"
fi
! is_user_data_pending || answer undecided "its user data does not end without the data volume, and $unit does not depend on the mount at $at"
answer safe "nothing starts $unit at boot"
`.trimStart();
