import { preamble } from './preamble.js';

/** A shell function that starts a unit, and waits up to 8 s for all units together. One that keeps restarting counts as failed. */
export const startUnit = `tries=0
start_unit() {
  # systemd ignores the start of a unit that is still active.
  ! is_dead || stop_unit 5
  [ "$(state_of)" != active ] || return 0
  # Stopping skips the restart delay, and resets the count of earlier crashes.
  case $(property SubState) in auto-restart*) timeout 2 systemctl stop "$unit.service" 2>/dev/null || : ;; esac
  case $(state_of) in activating | deactivating) ;; *) systemctl reset-failed "$unit.service" 2>/dev/null || : ;; esac
  systemctl start --no-block "$unit.service"
  crashes=0 now=
  while [ $tries -lt 80 ] && [ $crashes -lt 3 ]; do
    before=$now
    now=$(property SubState)
    case $now in
      running | exited) is_dead || return 0; now=failed; break ;;
      failed) break ;;
      auto-restart*) now=failed; [ "$before" = failed ] || crashes=$((crashes + 1)) ;;
    esac
    tries=$((tries + 1))
    sleep 0.1
  done
  [ "$now" != failed ] || answer refused "$unit did not start: $(last_words)"
  answer again "$unit is still $(state_of)"
}
`;

/**
 * A script that starts the node's other services (such as Sentinel) and then the member, after changing each one's data to its user on this
 * instance.
 */
export const startScript: string = `${preamble}
require_unit() { [ "$(property LoadState)" != not-found ] || answer refused "its image has no service $unit"; }
${startUnit}give_and_start() { give_data; start_unit; }
each_unit require_unit
[ "$(data_on)" = "$volume" ] || answer again "$data lies on $(data_on), not on $volume"
each_unit give_and_start
answer done
`.trimStart();
