import { preamble, readTag } from './preamble.js';

/**
 * A script that starts the service once its volume and address are present. The instance tag `moult:initialise` lets the image bootstrap a
 * new cluster, so it must be set when the script creates one (mode `form`), and absent otherwise.
 */
export const startServiceScript: string = `${preamble}
${readTag}
service=$1
mode=$2
address=$3
[ "$(state_of "$service")" != active ] || answer done
mountpoint -q "$data" || answer again "nothing is mounted at $data"
ip -4 -o address show | grep -qF " $address/" || answer again "$address is not on the interface yet"
read_tag moult:initialise
if [ "$mode" = form ]; then
  [ -n "$tag" ] || answer again 'the tag that allows bootstrapping a cluster has not reached the machine yet'
else
  [ -z "$tag" ] || answer again 'the tag that allows bootstrapping a cluster has not left the machine yet'
fi
# A volume that was enlarged while its node had no instance may be too full for the service to start.
resize2fs "$(findmnt -no SOURCE --mountpoint "$data")" </dev/null >/dev/null 2>&1 || :
case $(state_of "$service") in activating | deactivating) ;; *) systemctl reset-failed "$service.service" 2>/dev/null || : ;; esac
systemctl start --no-block "$service.service"
tries=0
until [ "$(state_of "$service")" = active ]; do
  tries=$((tries + 1))
  [ "$(state_of "$service")" != failed ] || answer refused "$service did not start: $(journalctl --sync >/dev/null 2>&1; read_current_start "$service" | quote_failure)"
  [ $tries -lt 100 ] || answer again "$service is still $(state_of "$service")"
  sleep 0.1
done
answer done
`.trimStart();
