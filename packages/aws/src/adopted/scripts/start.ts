import { preamble } from './preamble.js';

/** Starts the service on its data, which becomes that of this machine's user. */
export const startScript: string = `${preamble}
[ "$(property LoadState)" != not-found ] || answer refused "its image has no service $unit"
[ "$(data_on)" = "$volume" ] || answer again "$data lies on $(data_on), not on $volume"
give_data
[ "$(state_of)" != active ] || answer done
case $(state_of) in activating | deactivating) ;; *) systemctl reset-failed "$unit.service" 2>/dev/null || : ;; esac
systemctl start --no-block "$unit.service"
tries=0
until [ "$(state_of)" = active ]; do
  tries=$((tries + 1))
  [ "$(state_of)" != failed ] || answer refused "$unit did not start: $(last_words)"
  [ $tries -lt 80 ] || answer again "$unit is still $(state_of)"
  sleep 0.1
done
answer done
`.trimStart();
