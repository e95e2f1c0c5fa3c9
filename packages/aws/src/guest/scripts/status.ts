import { dataPath, volumeStatePath } from '../protocol.js';
import { dropFrames, metadata, quoteFailure, readFails } from './preamble.js';

/**
 * A script that prints a `GuestStatus`. The first query starts the image's self-test, which runs once per boot after the system is up; an
 * uncertain result counts as `running`. A failure may be a transient AWS fault, so a query more than half a minute later (such as after
 * `resume`) runs the test again.
 *
 * The script runs frequently while a node is down, so it starts as few processes as possible.
 */
export const statusScript: string = `set -u
service=$1
data=${dataPath}
${metadata}${readFails}${dropFrames}${quoteFailure}
unit=moult-boot-test
of=test load= active= sub= changed=0 service_active= service_sub= restarts=0 user= result=
while IFS='=' read -r key value; do
  case $of.$key in
    *.) of=service ;;
    test.LoadState) load=$value ;;
    test.ActiveState) active=$value ;;
    test.SubState) sub=$value ;;
    test.StateChangeTimestampMonotonic) changed=$value ;;
    service.ActiveState) service_active=$value ;;
    service.SubState) service_sub=$value ;;
    service.NRestarts) restarts=$value ;;
    service.Result) result=$value ;;
    service.User) user=$value ;;
  esac
done <<STATES
$(systemctl show -p LoadState -p ActiveState -p SubState -p StateChangeTimestampMonotonic -p NRestarts -p Result -p User $unit.service "$service.service")
STATES
# Reset a check that failed over 30 s ago, so that it runs again. systemd counts microseconds, and /proc/uptime seconds.
read -r uptime _ </proc/uptime
if [ "$active" = failed ] && [ $((\${uptime%.*} - changed / 1000000)) -gt 30 ]; then
  systemctl reset-failed $unit.service
  load=not-found active=
fi
if [ "$load" = not-found ]; then
  systemd-run -q --unit=$unit --property=RemainAfterExit=yes --property=RuntimeMaxSec=240 \\
    sh -c 'timeout 60 systemctl is-system-running --wait >/dev/null; exec /usr/lib/moult/boot-test' >/dev/null 2>&1 || :
fi
case $active/$sub in
  active/exited) test=passed ;;
  failed/*) test=failed ;;
  *) test=running ;;
esac
case $service_active in
  inactive | failed) running=stopped ;;
  *) running=running ;;
esac
crash=
case $service_sub in
  auto-restart*)
    # Units restart after 2 s, so five restarts take longer than a brief AWS outage.
    if [ "$restarts" -ge 5 ]; then kind=failed; else kind=restarting; fi
    log=$(read_current_start "$service" | quote_failure | jq -Rs .)
    crash=$(printf ',"crash":{"kind":"%s","log":%s}' $kind "$log")
    ;;
esac
[ "$running/$result" != stopped/timeout ] || crash=',"killed":true'
environment= cluster= node= mounted=no data_of=
read_identity() {
  while IFS='=' read -r key value; do
    case $key in
      environment) environment=\${environment:-$value} ;;
      cluster) cluster=\${cluster:-$value} ;;
      node) node=\${node:-$value} ;;
    esac
  done 2>/dev/null <"$1/identity" || :
}
# Nothing is read from a stalled volume, because that could block.
if { read -r seconds <${volumeStatePath}/stalled; } 2>/dev/null; then
  mounted=yes
  read_identity ${volumeStatePath}
  fence=
  if { read -r decision because <${volumeStatePath}/fence; } 2>/dev/null; then
    fence=$(printf ',"fence":{"kind":"%s","because":%s}' "$decision" "$(printf '%s\\n' "$because" | jq -R .)")
  fi
  data_of=",\\"stall\\":{\\"seconds\\":$seconds$fence}"
elif mountpoint -q "$data"; then
  mounted=yes
  read_identity "$data"
  if [ -n "$user" ] && [ -n "$(find "$data/$service" ! -user "$user" -print -quit 2>/dev/null)" ]; then
    data_of=',"data":"of-another-user"'
  fi
  if [ -z "$node" ] && read_fails cat "$data/identity"; then
    data_of=',"unreadable":true'
  # A member that still streams into a second directory has no usable data, although its unit runs.
  elif [ "$service_active" != active ] || [ -d "$data/$service.streamed" ]; then
    if read_fails find "$data/$service" -type f -print -quit; then
      data_of=',"unreadable":true'
    elif [ -z "$said" ]; then
      data_of=$data_of',"empty":true'
    fi
  fi
fi
told=
ask_addresses() {
  for link in /sys/class/net/*/address; do
    read -r mac <"$link" || continue
    [ "$mac" != 00:00:00:00:00:00 ] || continue
    told=$(imds "network/interfaces/macs/$mac/local-ipv4s") && return 0
  done
  return 1
}
# Cache the IMDS token in a file that only root can read. Fetching one every time would double the requests.
kept=/run/moult-imds-token
{ read -r imds_token <$kept; } 2>/dev/null || :
if ! ask_addresses; then
  imds_login
  (umask 077 && printf '%s\\n' "$imds_token" >$kept)
  ask_addresses || :
fi
on_interface=" $(ip -4 -br address show) "
addresses=
for one in $told; do
  case $on_interface in *" $one/"*) addresses="$addresses\${addresses:+,}\\"$one\\"" ;; esac
done
# Size and free bytes of the root volume, and of the data volume if it is mounted. Rows without numbers are skipped.
disks=
while read -r _ size _ free _ at; do
  case $size$free in '' | *[!0-9]*) continue ;; esac
  case $at in
    /) disk=root ;;
    "$data") disk=data ;;
    *) continue ;;
  esac
  disks="$disks\${disks:+,}\\"$disk\\":{\\"bytes\\":$size,\\"freeBytes\\":$free}"
done <<DISKS
$(df -P --block-size=1 / "$data" 2>/dev/null)
DISKS
# Prints ? for a name with characters that Moult never uses, which could otherwise break the JSON.
plain() { case $1 in *[!A-Za-z0-9._-]*) printf '?' ;; *) printf '%s' "$1" ;; esac; }
volume='"kind":"unmounted"'
[ $mounted = no ] || volume=$(
  printf '"kind":"mounted","environment":"%s","cluster":"%s","node":"%s"%s' \\
    "$(plain "$environment")" "$(plain "$cluster")" "$(plain "$node")" "$data_of"
)
printf '{"imageTest":"%s","service":"%s","volume":{%s},"addresses":[%s],"disks":{%s}%s}\\n' \\
  $test $running "$volume" "$addresses" "$disks" "$crash"
`.trimStart();
