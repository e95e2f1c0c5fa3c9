# Everything that runs on a booted instance runs, and the machine has no failed unit.
set -eu
tries=0
until [ "$(systemctl show -p ActiveState --value moult-address.service)" = active ]; do
  tries=$((tries + 1))
  [ "$tries" -lt 30 ] || break
  sleep 1
done
/usr/lib/moult/boot-test
failed=$(systemctl list-units --failed --plain --no-legend | sed 's/ .*//' | tr '\n' ' ')
[ -z "$failed" ] || { echo "failed units: $failed"; exit 1; }
# Debian's own upgrades stay off for good: nodes of one image would drift apart, and restart together.
for unit in $MOULT_PARAMETER_MASKED; do
  state=$(systemctl is-enabled "$unit" 2>/dev/null || :)
  [ "$state" = masked ] || { echo "$unit is not masked: ${state:-not found}"; exit 1; }
done
